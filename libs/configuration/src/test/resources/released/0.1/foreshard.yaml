# Every option of release 0.1, most with its default
analyzer:
  accessLogsPerBatch: 500
  anomalyRate: 0.05
  backlog: 256MiB
  catchUpBound: 2h
  checkpointInterval: 10s
  demandFloor: 0.02
  forecastFamily: auto
  historyWindows: 1008
  horizon: 24h
  idleTimeout: 10s
  lateness: 5m
  liveItems: 50000
  maximumItemsPerCustomer: 10000
  parallelism: 1
  readWeight: 1
  refitInterval: 7d
  regionAlarmRate: 0.01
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
  copyItemsPerSecond: 1000
  freezeDeadline: 2s
  leaseTimeToLive: 10s
  maximumFrozen: 16
  migrationDeadline: 5m
  partitionShare: 0.75
  port: 8090
  probationAccesses: 1
  probationPollInterval: 250ms
  recoveryInterval: 1s
  regionPairShare: 0.75
  retryBackoff: 100ms
  retryLimit: 8
  statusInterval: 2s
  stepTimeout: 5s
  toleratedLatency: 1s
kafka:
  bootstrapServers: ["127.0.0.1:9092"]
  bootstrapServersFrom:
    us-east: ["127.0.0.1:9092"]
  password: secret
  replicationFactor: 1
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
  admissionInterval: 200ms
  anomalyQuietTime: 2h
  benefitConfidence: 0.8
  capacityHeadroom: 0.9
  checkpointInterval: 10s
  cooldown: 30m
  creditsPerPartition: 256
  creditsPerRegionPair: 64
  groupMoves: false
  leadTime: 45m
  maximumQueue: 10000
  mode: act
  moveCostRoundTrips: 3
  movesPerHourPerRegionPair: 100000
  parallelism: 1
  policy: adaptive
  prefetchProbability: 0.15
  prefetchTimeToLive: 2h
  requestDeadline: 3h
  scoreHigh: 0.1
  scoreLow: 0.05
  tickInterval: 15m
regions: [us-east, eu-west]
roundTrips:
  us-east:
    eu-west: 76ms
shardMap:
  changeLogRetention: 1m
  localEntries: 1000000
  operationRetryWindow: 1m
sidecar:
  accessLogBuffer: 100000
  accessLogPerSecond: 20000
  cacheTimeToLive: 10m
  defaultMode: bounded
  freezeWaitBound: 2s
  limits:
    array: 1024
    bulk: 8MiB
    connections: 10000
    idleTime: 1h
    line: 64KiB
    outputBuffer: 32MiB
    pipelineDepth: 1024
    stallTime: 30s
    unfinished: 64MiB
  localCache: 64MiB
  prefetchPerSecond: 500
  prefetchQueue: 10000
  requestTimeout: 5s
  slowLog:
    length: 128
    threshold: 10ms
  stalenessBound: 5s
  timeToLiveJitter: 0.2
  users:
    shop:
      defaultMode: bounded
      keyPatterns: ["shop:*"]
      password: secret
  watermarkInterval: 500ms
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
timeScale:
  clockOrigin: 1970-01-01T00:00:00Z
  eventOrigin: 1970-01-01T00:00:00Z
  factor: 1
timeZones:
  us-east: America/New_York
