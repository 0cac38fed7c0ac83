# The configuration of docker-compose.yml. Hosts are the names of its services.
# Their network stays on this machine, and ports are published on loopback only, so nothing is encrypted and sidecars need no login.
regions: [us-east, eu-west, ap-northeast]

roundTrips:
  us-east: {eu-west: 76ms, ap-northeast: 160ms}
  eu-west: {ap-northeast: 220ms}

controlPlane:
  regions: [us-east]

partitions:
  us-east-1: {region: us-east, kind: postgres, host: postgres-us-east, port: 5432, user: foreshard, password: foreshard, tls: {enabled: false}}
  eu-west-1: {region: eu-west, kind: postgres, host: postgres-eu-west, port: 5432, user: foreshard, password: foreshard, tls: {enabled: false}}
  ap-northeast-1: {region: ap-northeast, kind: postgres, host: postgres-ap-northeast, port: 5432, user: foreshard, password: foreshard, tls: {enabled: false}}

tables:
  shop:
    key: customer_id
    tables: [customers(id), orders, {table: order_lines, through: orders}]

caches:
  us-east: {host: redis-us-east, port: 6379, tls: {enabled: false}}
  eu-west: {host: redis-eu-west, port: 6379, tls: {enabled: false}}
  ap-northeast: {host: redis-ap-northeast, port: 6379, tls: {enabled: false}}

kafka:
  bootstrapServers: ["kafka:9092"]
  securityProtocol: plaintext

etcd:
  endpoints: ["etcd:2379"]
  tls: {enabled: false}

sidecars:
  us-east: {bindAddress: 0.0.0.0, port: 6400, metricsPort: 9400}
  eu-west: {bindAddress: 0.0.0.0, port: 6400, metricsPort: 9400}
  ap-northeast: {bindAddress: 0.0.0.0, port: 6400, metricsPort: 9400}

sidecar:
  allowAnonymous: true
  # Caches and prefetching serve the keys that may be a few seconds stale. All other reads are strict.
  boundedKeys: ["*:profile"]

executor:
  bindAddress: 0.0.0.0
  port: 8090

# A container's port can only be published if it is not on loopback, and there the console needs a token. This one is for trying out.
console:
  bindAddress: 0.0.0.0
  users:
    demo: {token: foreshard-demo-token, role: operator}
