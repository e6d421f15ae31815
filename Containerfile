# The five tools, also under etcd's names. Run `packaging/build rootfs` first; see docs/install.md.

FROM scratch AS base
ARG TARGETARCH
ADD target/image/${TARGETARCH}.tar /

LABEL org.opencontainers.image.title="etcdkit" \
      org.opencontainers.image.description="A single-node etcd server, with client and offline tools" \
      org.opencontainers.image.licenses="Apache-2.0"
# This default yields to etcd's flags and ETCD_* variables.
ENV PATH=/usr/local/bin EKD_DEFAULT_HOST=0.0.0.0
# As in etcd's image, the default data directory is <name>.etcd in here.
WORKDIR /var/lib/etcd
EXPOSE 2379

# Replaces etcd's image or Bitnami's in an existing service. Like etcd's, it runs as root and declares no volume.
FROM base AS drop-in
ADD target/image/drop-in.tar /
# That layer has BusyBox, which is linked with glibc.
LABEL org.opencontainers.image.licenses="Apache-2.0 AND GPL-2.0-only AND LGPL-2.1-or-later"
ENV PATH=/usr/local/bin:/bin EKD_DROP_IN=1
CMD ["etcd"]

# The last stage is the default image.
FROM base
USER 65532:65532
# /tmp is a volume so that temporary servers and unpacked backups work with a read-only root.
VOLUME ["/var/lib/etcd", "/tmp"]
# As in etcd's image, there is no entrypoint, so a command names the tool to run.
CMD ["ekd"]
