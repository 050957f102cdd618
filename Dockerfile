# docker build --tag faultline .    makes the image for users: docs/start/install.md says how to run it.
# The targets `develop` and `ci` have no Faultline, but what a mounted checkout needs.
ARG BASE=debian:12
# CI lints JavaScript with a newer Node.js than Debian has.
ARG NODE=node:26-bookworm-slim

FROM ${BASE} AS develop
ENV LANG=C.UTF-8
# Only these files, so that a change of the sources does not install the packages again.
COPY faultline /setup/
COPY cmake/toolchain.sh /setup/cmake/
RUN sh /setup/faultline install-deps \
    && apt-get -q -y install --no-install-recommends ca-certificates git jq zstd python3 dpkg-dev file \
    && git config --system --add safe.directory '*' \
    && rm -rf /setup /var/lib/apt/lists/*
WORKDIR /faultline

FROM ${NODE} AS node

FROM develop AS ci
COPY --from=node /usr/local/ /usr/local/
COPY .ci/ /setup/.ci/
RUN bash /setup/.ci/run tools && rm -rf /setup /var/lib/apt/lists/*
CMD ["bash", ".ci/run"]

FROM develop AS build
# `tuned` makes long sweeps faster, and this step several times as long.
ARG PRESET=release
COPY . .
RUN FAULTLINE_PRESET=$PRESET sh faultline package deb

FROM ${BASE} AS user
ENV LANG=C.UTF-8 FAULTLINE_FILES=/usr/share/faultline
# With what labs and nodes in C++ and Python need.
RUN --mount=type=bind,from=build,source=/faultline/build/package,target=/package \
    apt-get -q update \
    && DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends /package/faultline_*.deb \
       g++ cmake make ninja-build libfmt-dev nlohmann-json3-dev libcli11-dev libzstd-dev fonts-dejavu-core python3 \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /work
CMD ["bash"]
