name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yaml
  integration:
    uses: ./.github/workflows/integration.yaml
  release-tests:
    uses: ./.github/workflows/release-tests.yaml

  publish:
    needs: [test, integration, release-tests]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with:
          persist-credentials: false

      - name: Check that the tag is the package's version
        run: |
          version=$(jq --raw-output .version package.json)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "tag $GITHUB_REF_NAME is not v$version"; exit 1; }
          {
            echo "VERSION=$version"
            echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}"
            echo "CHARTS=oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
          } >> "$GITHUB_ENV"

      # The image takes its C libraries from Debian 12.
      - name: Build and sign the image, the chart, the command and the clusterctl files
        env:
          COSIGN_KEY: ${{ secrets.COSIGN_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
        run: |
          [ -n "$COSIGN_KEY" ] || { echo "the secret COSIGN_KEY is not set; see docs/releasing.md"; exit 1; }
          URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/v$VERSION"
          docker run --rm --interactive --volume "$PWD:/capfn" --workdir /capfn \
            --env IMAGE --env "URL=$URL" --env COSIGN_KEY --env COSIGN_PASSWORD node:24-bookworm bash -e <<'SCRIPT'
          git config --global --add safe.directory /capfn
          printenv COSIGN_KEY > /cosign.key
          { apt-get update && npm ci && npm run release -- --image-repository "$IMAGE" --url "$URL" --sign-key /cosign.key; } < /dev/null
          SCRIPT

      - name: Push the image, its signature and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          files=$PWD/dist/release
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          mkdir "$RUNNER_TEMP/layout"
          tar -xf "$files/capfn-$VERSION-linux-amd64-arm64.tar" -C "$RUNNER_TEMP/layout"
          go -C test/support/deploy-tools/crane run github.com/google/go-containerregistry/cmd/crane \
            push "$RUNNER_TEMP/layout" "$IMAGE:$VERSION"
          go run github.com/sigstore/cosign/v2/cmd/cosign@v2.6.0 attach signature \
            --payload "$files/image.json" --signature "$files/image.json.sig" "$IMAGE:$VERSION"
          helm push "$files/capfn-$VERSION.tgz" "$CHARTS"

      # A release has no folders, and the files for Incus have the same names as those for Harvester.
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tar -czf "$RUNNER_TEMP/infrastructure-incus.tar.gz" -C dist/release infrastructure-incus
          mapfile -t files < <(find dist/release -maxdepth 1 -type f)
          gh release create "v$VERSION" --repo "$GITHUB_REPOSITORY" --verify-tag --notes-file CHANGELOG.md \
            "${files[@]}" "$RUNNER_TEMP/infrastructure-incus.tar.gz"
