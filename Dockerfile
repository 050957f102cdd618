# Debian 12 with the sources and all that the first tier of CI needs. docs/project/testing.md says how to run it.
FROM debian:12
ENV LANG=C.UTF-8
WORKDIR /faultline

# The packages first, so that a change of the sources does not install them again.
COPY .ci/run .ci/*.sh .ci/
RUN apt-get -q update \
    && apt-get -q -y install --no-install-recommends ca-certificates \
    && bash .ci/run tools \
    && rm -rf /var/lib/apt/lists/*

COPY . .
CMD ["bash", ".ci/run"]
