# Every option that has an effect in release 0.2, most with its default
analyzer:
  anomalyRate: 0.05
  catchUpBound: 2h
  checkpointInterval: 10s
  demandFloor: 0.005
  forecastFamily: auto
  historyWindows: 1008
  horizon: 48h
  idleTimeout: 10s
  lateness: 5m
  maximumItemsPerCustomer: 10000
  parallelism: 1
  readWeight: 1
  stateTimeToLive: 45d
  window: 1h
  writeWeight: 2
caches:
  us-east:
    database: 0
    endpointFrom:
      eu-west: "127.0.0.1:7000"
    host: 127.0.0.1
    password: secret
    port: 6379
    tls:
      caFile: caFile.pem
      certificateFile: certificateFile.pem
      enabled: true
      keyFile: keyFile.pem
    user: foreshard
controlGroup:
  salt: foreshard
  share: 0.05
controlPlane:
  regions: [us-east]
costs:
  perGiB:
    us-east:
      eu-west: 0.02
etcd:
  endpoints: ["127.0.0.1:9092"]
  endpointsFrom:
    us-east: ["127.0.0.1:9092"]
  password: secret
  prefix: /foreshard
  requestTimeout: 5s
  tls:
    caFile: caFile.pem
    certificateFile: certificateFile.pem
    enabled: true
    keyFile: keyFile.pem
  user: foreshard
executor:
  bindAddress: 127.0.0.1
  concurrency: 16
  cooldown: 30m
  copyBytesPerSecond: 64MiB
  freezeDeadline: 2s
  leaseTimeToLive: 10s
  maximumFrozen: 16
  migrationDeadline: 5m
  port: 8090
  stepTimeout: 5s
  toleratedLatency: 1s
kafka:
  bootstrapServers: ["127.0.0.1:9092"]
  bootstrapServersFrom:
    us-east: ["127.0.0.1:9092"]
  password: secret
  properties:
    client.rack: us-east
  replicationFactor: 1
  schemaRegistry: "https://foreshard:secret@127.0.0.1:8081"
  saslMechanism: scram-sha-512
  securityProtocol: plaintext
  topicPrefix: shop.
  topics:
    access-logs:
      partitions: 4
      replicationFactor: 4
  truststoreFile: truststoreFile.pem
  truststorePassword: secret
  username: foreshard
partitions:
  us-east-1:
    capacity: 0B
    database: foreshard
    endpointFrom:
      eu-west: "127.0.0.1:7000"
    host: 127.0.0.1
    kind: postgres
    maximumConnections: 8
    password: secret
    port: 5432
    region: us-east
    tls:
      caFile: caFile.pem
      certificateFile: certificateFile.pem
      enabled: true
      keyFile: keyFile.pem
    user: foreshard
  eu-west-1:
    capacity: 0B
    database: 1
    endpointFrom:
      us-east: "127.0.0.1:7000"
    host: 127.0.0.1
    kind: redis
    maximumConnections: 8
    password: secret
    port: 5432
    region: us-east
    tls:
      caFile: caFile.pem
      certificateFile: certificateFile.pem
      enabled: true
      keyFile: keyFile.pem
    user: foreshard
planner:
  benefitConfidence: 0.8
  capacityHeadroom: 0.9
  checkpointInterval: 10s
  cooldown: 30m
  creditsPerPartition: 256
  groupMoves: false
  leadTime: 45m
  mode: act
  moveCostRoundTrips: 3
  parallelism: 1
  policy: adaptive
  prefetchTimeToLive: 2h
  requestDeadline: 3h
  scoreHigh: 0.1
  tickInterval: 15m
regions: [us-east, eu-west]
roundTrips:
  us-east:
    eu-west: 76ms
shardMap:
  localEntries: 1000000
  operationRetryWindow: 1m
sidecar:
  accessLogPerSecond: 20000
  cacheTimeToLive: 10m
  defaultMode: bounded
  freezeWaitBound: 2s
  limits:
    array: 16384
    bulk: 8MiB
    connections: 10000
    idleTime: 1h
    outputBuffer: 32MiB
    pipelineDepth: 1024
    stallTime: 30s
  localCache: 64MiB
  prefetchPerSecond: 500
  requestTimeout: 5s
  slowLog:
    length: 128
    threshold: 10ms
  stalenessBound: 5s
  users:
    shop:
      defaultMode: bounded
      keyPatterns: ["shop:*"]
      password: secret
sidecars:
  us-east:
    bindAddress: 127.0.0.1
    metricsPort: 0
    port: 6400
    tls:
      certificateFile: certificateFile.pem
      clientCaFile: clientCaFile.pem
      clientCertificates: required
      keyFile: keyFile.pem
tables:
  shop:
    key: customer_id
    tables: [customers(id), orders, {table: order_lines, through: orders}]
timeScale:
  clockOrigin: 1970-01-01T00:00:00Z
  eventOrigin: 1970-01-01T00:00:00Z
  factor: 1
timeZones:
  us-east: America/New_York
