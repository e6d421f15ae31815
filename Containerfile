# The five tools, also under etcd's names. docs/container.md explains how to build and run the image.

# `prebuilt` uses the output of `packaging/build rootfs`. `source` compiles inside a container.
ARG ORIGIN=prebuilt
ARG RUST_IMAGE=rust:1-bookworm

FROM ${RUST_IMAGE} AS build
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates musl-tools python3
WORKDIR /src
COPY . .
RUN packaging/build rootfs && mkdir /rootfs && tar -xpf "target/image/$(dpkg --print-architecture).tar" -C /rootfs

FROM scratch AS source
COPY --from=build /rootfs/ /

FROM scratch AS prebuilt
ARG TARGETARCH
ADD target/image/${TARGETARCH}.tar /

FROM ${ORIGIN}
LABEL org.opencontainers.image.title="etcdkit" \
      org.opencontainers.image.description="A single-node etcd server, with client and offline tools" \
      org.opencontainers.image.licenses="Apache-2.0"
# These defaults yield to etcd's flags and ETCD_* variables.
ENV PATH=/usr/local/bin EKD_DEFAULT_HOST=0.0.0.0 EKD_DEFAULT_DATA_DIR=/var/lib/etcd
USER 65532:65532
WORKDIR /var/lib/etcd
# /tmp is a volume so that temporary servers and unpacked backups work with a read-only root.
VOLUME ["/var/lib/etcd", "/tmp"]
EXPOSE 2379
# As in etcd's image, there is no entrypoint, so a command names the tool to run.
CMD ["ekd"]
