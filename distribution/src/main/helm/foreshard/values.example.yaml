# Two regions with a PostgreSQL partition each. Install it with --set region=us-east, and then with --set region=eu-west.
images:
  services: registry.example/foreshard/services:0.7.0
  flink: registry.example/foreshard/flink:0.7.0

secrets:
  kafka: [init, executor, sidecar, jobs]
  stores: [init, executor, sidecar]
  clients: [sidecar]

jobs:
  stateDirectory: s3://example/foreshard

configuration:
  regions: [us-east, eu-west]
  # Executors run in both regions, so that a move ends even if one of them is lost. Kafka and the jobs are in the first.
  controlPlane:
    regions: [us-east, eu-west]
  roundTrips:
    us-east: {eu-west: 76ms}
  partitions:
    us-east-1: {region: us-east, kind: postgres, host: postgres.us-east.example, port: 5432, user: foreshard, passwordFile: /secrets/stores/us-east-1, tls: {enabled: true}}
    eu-west-1: {region: eu-west, kind: postgres, host: postgres.eu-west.example, port: 5432, user: foreshard, passwordFile: /secrets/stores/eu-west-1, tls: {enabled: true}}
  caches:
    us-east: {host: redis.us-east.example, port: 6379, tls: {enabled: true}}
    eu-west: {host: redis.eu-west.example, port: 6379, tls: {enabled: true}}
  kafka:
    bootstrapServers: ["kafka.example:9093"]
    securityProtocol: sasl-ssl
    username: foreshard
    passwordFile: /secrets/kafka/password
  etcd:
    # The member at a third site keeps the quorum when a region is lost.
    endpoints: ["etcd.us-east.example:2379", "etcd.eu-west.example:2379", "etcd.us-west.example:2379"]
    tls: {enabled: true}
  sidecar:
    # Caches and prefetching serve the keys that may be a few seconds stale. All other reads are strict.
    boundedKeys: ["*:profile"]
    users:
      shop: {passwordFile: /secrets/clients/shop}
