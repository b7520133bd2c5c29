version: 2
updates:
  # capfn bundles its dependencies, so a fix in one reaches users only with a release.
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # A new major version of Node also changes the image and `engines`.
      - dependency-name: "node-linux-*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  # The Go modules build only programs for tests and must move together: lab/control-plane/modules/README.md.
