# An example to begin with: two regions, one PostgreSQL partition in each. docs/configuration.md lists every option.
# Programs find this file by --config FILE or FORESHARD_CONFIG.
# Any option can come from the environment, e.g. partitions.eu-west-1.password from FORESHARD_PARTITIONS_EU_WEST_1_PASSWORD.
regions: [us-east, eu-west]

roundTrips:
  us-east: {eu-west: 76ms}

controlPlane:
  regions: [us-east]

partitions:
  us-east-1: {region: us-east, kind: postgres, host: postgres.us-east.example, port: 5432, user: foreshard, password: change-me, tls: {enabled: true}}
  eu-west-1: {region: eu-west, kind: postgres, host: postgres.eu-west.example, port: 5432, user: foreshard, password: change-me, tls: {enabled: true}}

caches:
  us-east: {host: redis.us-east.example, port: 6379, tls: {enabled: true}}
  eu-west: {host: redis.eu-west.example, port: 6379, tls: {enabled: true}}

kafka:
  bootstrapServers: ["kafka.example:9093"]
  securityProtocol: ssl

etcd:
  endpoints: ["etcd.example:2379"]
  tls: {enabled: true}

sidecars:
  us-east: {port: 6400, metricsPort: 9400}
  eu-west: {port: 6401, metricsPort: 9401}

# Caches and prefetching serve the keys that may be a few seconds stale. All other reads are strict.
sidecar:
  boundedKeys: ["*:profile"]
