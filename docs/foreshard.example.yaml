# A complete foreshard.yaml: three regions, their own Kafka, etcd, PostgreSQL and Redis.
# What is not given here has the default of docs/configuration.md.
regions: [eu-west, us-east, ap-south]

# Round trips between regions; one direction suffices.
roundTrips:
  eu-west: {us-east: 80ms, ap-south: 130ms}
  us-east: {ap-south: 210ms}

# By whose wall clock the days of each region are forecast; UTC where none is given.
timeZones: {eu-west: Europe/Dublin, us-east: America/New_York, ap-south: Asia/Kolkata}

controlPlane:
  regions: [eu-west]

partitions:
  eu-west-1:
    region: eu-west
    kind: postgres
    host: postgres.eu-west.example.com
    port: 5432
    database: foreshard
    user: foreshard
    passwordFile: /run/secrets/eu-west-1-password
    tls: {enabled: true}
    capacity: 200GiB
  us-east-1:
    region: us-east
    kind: postgres
    host: postgres.us-east.example.com
    port: 5432
    user: foreshard
    passwordFile: /run/secrets/us-east-1-password
    tls: {enabled: true}
    # Connect to another address from this region, e.g. through a tunnel.
    endpointFrom: {ap-south: "tunnel.ap-south.example.com:15432"}
  ap-south-1:
    region: ap-south
    kind: redis
    host: redis-data.ap-south.example.com
    port: 6379
    passwordFile: /run/secrets/ap-south-1-password
    tls: {enabled: true}
    capacity: 16GiB

caches:
  eu-west: {host: redis.eu-west.example.com, port: 6379, tls: {enabled: true}}
  us-east: {host: redis.us-east.example.com, port: 6379, tls: {enabled: true}}
  ap-south: {host: redis.ap-south.example.com, port: 6379, tls: {enabled: true}}

kafka:
  bootstrapServers: ["kafka-1.example.com:9093", "kafka-2.example.com:9093"]
  securityProtocol: sasl-ssl
  saslMechanism: scram-sha-512
  username: foreshard
  passwordFile: /run/secrets/kafka-password
  replicationFactor: 3
  topics:
    access-logs: {partitions: 32}

etcd:
  endpoints: ["etcd-1.example.com:2379", "etcd-2.example.com:2379", "etcd-3.example.com:2379"]
  user: foreshard
  passwordFile: /run/secrets/etcd-password
  tls: {enabled: true}

sidecars:
  eu-west: {bindAddress: 0.0.0.0, port: 6400, metricsPort: 9400}
  us-east: {bindAddress: 0.0.0.0, port: 6400, metricsPort: 9400}
  ap-south: {bindAddress: 0.0.0.0, port: 6400, metricsPort: 9400}

sidecar:
  boundedKeys: ["shop-*:profile"] # caches may answer for these keys; all other reads are strict
  stalenessBound: 5s
  users:
    shop:
      passwordFile: /run/secrets/shop-password
      keyPatterns: ["shop-*"]
    ledger:
      passwordFile: /run/secrets/ledger-password
      defaultMode: strict
      keyPatterns: ["ledger-*"]

analyzer:
  window: 1h
  horizon: 24h

planner:
  policy: adaptive
  cooldown: 30m
