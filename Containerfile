# The five tools, also under etcd's names. Run `packaging/build rootfs` first; see docs/container.md.

FROM scratch
ARG TARGETARCH
ADD target/image/${TARGETARCH}.tar /

LABEL org.opencontainers.image.title="etcdkit" \
      org.opencontainers.image.description="A single-node etcd server, with client and offline tools" \
      org.opencontainers.image.licenses="Apache-2.0"
# This default yields to etcd's flags and ETCD_* variables.
ENV PATH=/usr/local/bin EKD_DEFAULT_HOST=0.0.0.0
USER 65532:65532
# As in etcd's image, the default data directory is <name>.etcd in here.
WORKDIR /var/lib/etcd
# /tmp is a volume so that temporary servers and unpacked backups work with a read-only root.
VOLUME ["/var/lib/etcd", "/tmp"]
EXPOSE 2379
# As in etcd's image, there is no entrypoint, so a command names the tool to run.
CMD ["ekd"]
