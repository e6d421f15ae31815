services:
  etcd:
    image: etcdkit
    pull_policy: never
    read_only: true
    environment:
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd:2379
    ports:
      - 127.0.0.1:2379:2379
    volumes:
      - etcd-data:/var/lib/etcd
    healthcheck:
      test: [CMD, ekctl, endpoint, health]
      interval: 5s

volumes:
  etcd-data:
