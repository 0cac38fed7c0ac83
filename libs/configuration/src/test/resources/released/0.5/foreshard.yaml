# Every option of release 0.5, most with its default
accessLogs:
  addressDatabase: /etc/foreshard/countries.mmdb
  aliases:
    us-east:
    - iad
  columns:
  - time
  - user
  - path
  - region
  - method
  - seconds
  - status
  customer: user
  defaultItem: profile
  duration: seconds
  durationUnit: seconds
  envelope: message
  format: csv
  item: path
  only: 'status ~ ^[23]'
  operation: method
  region: region
  separator: ','
  time: time
  timeFormat: auto
  timeZone: UTC
  topics:
    us-east:
    - web-logs
analyzer:
  accessLogsPerBatch: 500
  anomalyRate: 0.05
  backlog: 256MiB
  catchUpBound: 2h
  checkpointInterval: 10s
  demandFloor: 0.005
  forecastFamily: auto
  forecastModel: harmonic
  historyWindows: 1008
  horizon: 48h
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
      eu-west: 127.0.0.1:7000
    host: 127.0.0.1
    password: secret
    port: 6379
    tls:
      caFile: caFile.pem
      certificateFile: certificateFile.pem
      enabled: true
      keyFile: keyFile.pem
    user: foreshard
console:
  bindAddress: 127.0.0.1
  enabled: true
  hostNames:
  - console.example.com
  port: 8470
  roleBehindProxy: viewer
  users:
    anna:
      role: viewer
      token: a-secret-token-of-more-than-32-characters
controlGroup:
  salt: foreshard
  share: 0.05
controlPlane:
  regions:
  - us-east
costs:
  perGiB:
    us-east:
      eu-west: 0.02
etcd:
  endpoints:
  - 127.0.0.1:9092
  endpointsFrom:
    us-east:
    - 127.0.0.1:9092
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
  bootstrapServers:
  - 127.0.0.1:9092
  bootstrapServersFrom:
    us-east:
    - 127.0.0.1:9092
  password: secret
  properties:
    client.rack: us-east
  replicationFactor: 1
  saslMechanism: scram-sha-512
  schemaRegistry: https://foreshard:secret@127.0.0.1:8081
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
  eu-west-1:
    capacity: 0B
    database: 1
    endpointFrom:
      us-east: 127.0.0.1:7000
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
  us-east-1:
    capacity: 0B
    database: foreshard
    endpointFrom:
      eu-west: 127.0.0.1:7000
    host: 127.0.0.1
    ignoredSlots:
    - backup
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
planner:
  admissionInterval: 200ms
  anomalyQuietTime: 2h
  benefitConfidence: 0.8
  capacityHeadroom: 0.9
  checkpointInterval: 10s
  cooldown: 0s
  creditsPerPartition: 256
  creditsPerRegionPair: 64
  groupMoves: false
  leadTime: 45m
  maximumQueue: 10000
  mode: act
  moveCostPerMiB: 4
  moveCostRoundTrips: 3
  movesPerHourPerRegionPair: 100000
  parallelism: 1
  policy: threshold
  prefetchProbability: 0.15
  prefetchTimeToLive: 2h
  requestDeadline: 3h
  scoreHigh: 0.02
  scoreLow: 0.05
  tickInterval: 15m
regions:
- us-east
- eu-west
roundTrips:
  us-east:
    eu-west: 76ms
shardMap:
  changeLogRetention: 1m
  firstHome: local
  followItems: true
  localEntries: 1000000
  operationRetryWindow: 1m
sidecar:
  abandonKeysFor: ''
  accessLogBuffer: 100000
  accessLogPerSecond: 20000
  cacheTimeToLive: 10m
  defaultMode: bounded
  expirySweepPerSecond: 5000
  freezeWaitBound: 2s
  keyRules:
  - sess:{customer}
  - rule: user:{customer}:* bounded
    staleIfError: 10m
  - keys: '*:profile'
    staleIfError: 1h
  limits:
    array: 16384
    bulk: 8MiB
    connections: 10000
    idleTime: 1h
    line: 64KiB
    outputBuffer: 32MiB
    pipelineDepth: 1024
    stallTime: 30s
    unfinished: 64MiB
  localCache: 64MiB
  multiAsBatch: false
  prefetchPerSecond: 500
  prefetchQueue: 10000
  requestTimeout: 5s
  slowLog:
    length: 128
    threshold: 10ms
  stalenessBound: 5s
  standingCopies:
    lifetime: 7d
    memory: 64MiB
    refreshes: 8
  timeToLiveJitter: 0.2
  users:
    shop:
      defaultMode: bounded
      keyPatterns:
      - shop:*
      password: secret
      scripts: false
  watermarkInterval: 500ms
sidecars:
  us-east:
    bindAddress: 127.0.0.1
    drainDelay: 0s
    forwardingPort: 0
    metricsAddress: 127.0.0.1
    metricsPort: 0
    port: 6400
    tls:
      certificateFile: certificateFile.pem
      clientCaFile: clientCaFile.pem
      clientCertificates: required
      keyFile: keyFile.pem
tables:
  shop:
    ignore:
    - products.created_at
    key: customer_id
    lookUps:
    - lower(customers.email)
    - orders.id
    setAside: true
    shared:
    - products
    stay:
    - audit_log
    strict: true
    tables:
    - customers(id)
    - orders
    - table: order_lines
      through: orders
timeScale:
  clockOrigin: 1970-01-01T00:00:00Z
  eventOrigin: 1970-01-01T00:00:00Z
  factor: 1
  realTimeIntervals: false
timeZones:
  us-east: America/New_York
