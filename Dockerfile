# docker build --tag faultline .    makes the image for users: docs/start/install.md says how to run it.
# The targets `develop` and `ci` have no Faultline, but what a mounted checkout needs.
ARG BASE=debian:12
# Debian has no g++ 16 and CMake 4.4, so they come from conda-forge.
ARG MICROMAMBA=mambaorg/micromamba:2

FROM ${MICROMAMBA} AS micromamba

FROM ${BASE} AS base
ENV LANG=C.UTF-8
COPY --from=micromamba /bin/micromamba /usr/local/bin/
RUN apt-get -q update \
    && DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends ca-certificates fonts-dejavu-core python3 \
    && rm -rf /var/lib/apt/lists/*

# ./faultline makes the environment of environment.yml in the checkout. conda-forge has no protozero.
FROM base AS develop
RUN apt-get -q update \
    && DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends git libprotozero-dev \
    && git config --system --add safe.directory '*' \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /faultline

FROM develop AS ci
# Only these files, so that a change of the sources does not install the packages again.
COPY .ci/ /setup/.ci/
RUN bash /setup/.ci/run --install && rm -rf /setup /var/lib/apt/lists/*
CMD ["bash", ".ci/run"]

FROM develop AS build
# `tuned` makes long sweeps faster, and this step several times as long.
ARG PRESET=release
COPY . .
RUN FAULTLINE_PRESET=$PRESET sh faultline package deb

FROM base AS user
# For labs and nodes in C++.
RUN micromamba create --yes --root-prefix /opt/mamba --prefix /opt/tools --channel conda-forge gxx=16 cmake=4.4 make ninja \
    && rm -rf /opt/mamba
ENV PATH=/opt/tools/bin:$PATH FAULTLINE_FILES=/usr/share/faultline
RUN --mount=type=bind,from=build,source=/faultline/build/package,target=/package dpkg --install /package/faultline_*.deb
WORKDIR /work
CMD ["bash"]
