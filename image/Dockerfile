# The image of npm run image, where there are a registry and BuildKit. Everything is built on this machine's own platform; for another one its Node runs
# under an emulator that the build brings, so nothing has to be set up for that:
#   docker buildx build -f image/Dockerfile --platform linux/amd64,linux/arm64 -t <registry>/capfn:0.1.0 \
#     --build-arg REVISION=$(git rev-parse HEAD) --build-arg SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) --provenance=true --push .
# Pin the build stage by digest with --build-arg NODE_IMAGE=node:24-bookworm-slim@sha256:...
ARG NODE_IMAGE=node:24-bookworm-slim

FROM --platform=$BUILDPLATFORM ${NODE_IMAGE} AS build
ARG TARGETPLATFORM
ARG REVISION=
ARG SOURCE_DATE_EPOCH=0
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN npm ci
COPY . .
RUN CAPFN_REVISION=${REVISION} SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH} npm run image -- --tree /rootfs --platform ${TARGETPLATFORM}

# Nothing but Node, its libraries and the program: no shell, no package manager.
FROM scratch
ARG REVISION=
COPY --from=build /rootfs /
USER 65532:65532
WORKDIR /app
ENV PATH=/usr/local/bin:/usr/bin:/bin
ENV NODE_COMPILE_CACHE=/app/.compile-cache
ENV NODE_COMPILE_CACHE_PORTABLE=1
ENV MALLOC_ARENA_MAX=1
LABEL org.opencontainers.image.title="capfn"
LABEL org.opencontainers.image.description="Cluster API infrastructure provider for Harvester, LXD and Incus, run by event-driven functions"
LABEL org.opencontainers.image.version="0.1.0"
LABEL org.opencontainers.image.licenses="Apache-2.0"
LABEL org.opencontainers.image.revision="${REVISION}"
ENTRYPOINT ["node", "/app/capfn.mjs"]
