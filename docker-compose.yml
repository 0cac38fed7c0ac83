# The whole of Foreshard on one machine: docker compose up --build
# docs/operations/docker.md explains it, and says what of it was tested.
# Every published port is bound to loopback, and a variable changes one that is taken: HOST_PORT_3000=3001 docker compose up
# The passwords are for trying out; docker/foreshard.yaml holds the other end.
# All services are on one machine, without the delays between regions; scripts/stack has them.
# The memory limits add up to less than 8 GB. "scripts/test-composition --traffic-minutes 30" shows how much of each is used.
name: foreshard

# A failed check does not count during the start, which takes minutes on a busy laptop. No check starts a JVM.
x-check: &check {interval: 10s, timeout: 10s, retries: 6, start_period: 10m}

x-postgres: &postgres
  image: postgres:18
  command: ["postgres", "-c", "shared_buffers=32MB"]
  # A connection with which an executor moves tables grows to about 40 MB.
  mem_limit: 512m
  environment:
    POSTGRES_USER: foreshard
    POSTGRES_PASSWORD: foreshard
    POSTGRES_DB: foreshard
  healthcheck: {<<: *check, test: ["CMD-SHELL", "pg_isready -h 127.0.0.1 -U foreshard -d foreshard"]}
  restart: unless-stopped

x-redis: &redis
  image: redis:8
  command: ["redis-server", "--save", "", "--maxmemory", "32mb", "--maxmemory-policy", "allkeys-lru"]
  mem_limit: 64m
  healthcheck: {<<: *check, test: ["CMD", "redis-cli", "ping"]}
  restart: unless-stopped

# One service builds each of our images, because parallel builds of one tag collide. They are never pulled: the names belong to
# somebody else on Docker Hub, or may one day.
x-foreshard: &foreshard
  image: foreshard/services
  pull_policy: never
  volumes: ["./docker/foreshard.yaml:/etc/foreshard/foreshard.yaml:ro,z"]
  depends_on: {init: {condition: service_completed_successfully}}
  # Root only copies the configuration to readable.yaml, whatever its mode in the checkout. The command runs as the user that is named here.
  user: root
  entrypoint: ["with-configuration", "foreshard"]
  environment: &foreshard-environment {FORESHARD_CONFIG: /etc/foreshard/readable.yaml, MALLOC_ARENA_MAX: "2"}
  mem_limit: 256m
  stop_grace_period: 20s
  restart: unless-stopped

x-executor: &executor
  <<: *foreshard
  # The heap leaves memory for a command such as "docker compose exec executor-1 foreshard status". With -Xshare, that command starts no
  # further JVM to archive its classes.
  environment: {<<: *foreshard-environment, JAVA_OPTS: "-XX:MaxRAMPercentage=35 -Xshare:auto"}
  mem_limit: 432m
  healthcheck: {<<: *check, test: ["CMD", "healthy", "127.0.0.1", "8090", "/health"]}

x-sidecar: &sidecar
  <<: *foreshard
  # With so little traffic, the optimizing compiler costs more time and memory than it saves. The other JVMs do without it, too.
  environment: {<<: *foreshard-environment, JAVA_OPTS: "-XX:TieredStopAtLevel=1"}
  mem_limit: 288m
  healthcheck: {<<: *check, test: ["CMD", "healthy", "127.0.0.1", "9400", "/health"]}

x-shop: &shop
  image: foreshard/shop
  pull_policy: never
  mem_limit: 224m
  healthcheck: {<<: *check, test: ["CMD", "curl", "--silent", "http://127.0.0.1:8080/"]}
  restart: unless-stopped

x-shop-environment: &shop-environment {SERVER_ADDRESS: 0.0.0.0, SHOP_PASSWORD: shop, MALLOC_ARENA_MAX: "2"}

x-flink: &flink
  image: foreshard/flink
  pull_policy: never
  volumes:
    - ./docker/foreshard.yaml:/etc/foreshard/foreshard.yaml:ro,z
    - flink-state:/opt/flink/state
  user: root
  entrypoint: ["with-configuration", "flink", "/docker-entrypoint.sh"]
  environment:
    JVM_ARGS: "-XX:TieredStopAtLevel=1"
    FLINK_PROPERTIES: |
      jobmanager.rpc.address: jobmanager
      taskmanager.numberOfTaskSlots: 4
      jobmanager.memory.process.size: 608m
      jobmanager.memory.jvm-metaspace.size: 192m
      jobmanager.memory.jvm-overhead.min: 96m
      jobmanager.memory.off-heap.size: 96m
      taskmanager.memory.process.size: 1024m
      taskmanager.memory.jvm-overhead.min: 96m
      taskmanager.memory.jvm-metaspace.size: 192m
      taskmanager.memory.managed.size: 128m
      taskmanager.memory.network.max: 64m
      env.java.opts.client: -Xmx128m
      execution.checkpointing.storage: filesystem
      execution.checkpointing.dir: file:///opt/flink/state/checkpoints
      execution.checkpointing.savepoint-dir: file:///opt/flink/state/savepoints
      metrics.reporter.prometheus.factory.class: org.apache.flink.metrics.prometheus.PrometheusReporterFactory
      metrics.reporter.prometheus.port: 9249
  restart: unless-stopped

# The shard map, the fences in the stores, the topics and the state of the jobs refer to each other: keep or delete them together.
volumes:
  etcd: {}
  flink-state: {}
  kafka: {}
  postgres-ap-northeast: {}
  postgres-eu-west: {}
  postgres-us-east: {}

services:
  kafka:
    image: apache/kafka:4.2.2
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,HOST://:9094,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,HOST://127.0.0.1:${HOST_PORT_9094:-9094}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_LOG_CLEANER_DEDUPE_BUFFER_SIZE: "16777216"
      KAFKA_HEAP_OPTS: "-Xmx320m"
      KAFKA_JVM_PERFORMANCE_OPTS: "-XX:TieredStopAtLevel=1"
    mem_limit: 576m
    volumes: ["kafka:/var/lib/kafka/data"]
    ports: ["127.0.0.1:${HOST_PORT_9094:-9094}:9094"]
    healthcheck: {<<: *check, test: ["CMD", "bash", "-c", ": </dev/tcp/127.0.0.1/9092"]}
    restart: unless-stopped

  etcd:
    image: quay.io/coreos/etcd:v3.6.14
    command: ["etcd", "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379", "--data-dir=/var/lib/etcd", "--auto-compaction-retention=1h"]
    mem_limit: 128m
    volumes: ["etcd:/var/lib/etcd"]
    ports: ["127.0.0.1:${HOST_PORT_2379:-2379}:2379"]
    healthcheck: {<<: *check, test: ["CMD", "etcdctl", "endpoint", "health"]}
    restart: unless-stopped

  postgres-us-east: {<<: *postgres, volumes: ["postgres-us-east:/var/lib/postgresql"], ports: ["127.0.0.1:${HOST_PORT_5441:-5441}:5432"]}
  postgres-eu-west: {<<: *postgres, volumes: ["postgres-eu-west:/var/lib/postgresql"], ports: ["127.0.0.1:${HOST_PORT_5442:-5442}:5432"]}
  postgres-ap-northeast: {<<: *postgres, volumes: ["postgres-ap-northeast:/var/lib/postgresql"], ports: ["127.0.0.1:${HOST_PORT_5443:-5443}:5432"]}

  redis-us-east: {<<: *redis}
  redis-eu-west: {<<: *redis}
  redis-ap-northeast: {<<: *redis}

  init:
    <<: *foreshard
    build: {context: ., dockerfile: docker/Dockerfile}
    restart: "no"
    command: ["foreshard", "init", "--config", "/etc/foreshard/readable.yaml"]
    # With "restart: true", "docker compose restart" waits for the servers, too. A service that runs once would fail without them.
    depends_on:
      kafka: {condition: service_healthy, restart: true}
      etcd: {condition: service_healthy, restart: true}
      postgres-us-east: {condition: service_healthy, restart: true}
      postgres-eu-west: {condition: service_healthy, restart: true}
      postgres-ap-northeast: {condition: service_healthy, restart: true}
      redis-us-east: {condition: service_healthy, restart: true}
      redis-eu-west: {condition: service_healthy, restart: true}
      redis-ap-northeast: {condition: service_healthy, restart: true}

  executor-1:
    <<: *executor
    command: ["foreshard-executor", "--config", "/etc/foreshard/readable.yaml", "--id", "executor-1", "--region", "us-east"]
    ports: ["127.0.0.1:${HOST_PORT_8091:-8091}:8090", "127.0.0.1:${HOST_PORT_8471:-8471}:8470"]
  executor-2:
    <<: *executor
    command: ["foreshard-executor", "--config", "/etc/foreshard/readable.yaml", "--id", "executor-2", "--region", "us-east"]
    ports: ["127.0.0.1:${HOST_PORT_8092:-8092}:8090", "127.0.0.1:${HOST_PORT_8472:-8472}:8470"]

  sidecar-us-east:
    <<: *sidecar
    command: ["foreshard-sidecar", "--config", "/etc/foreshard/readable.yaml", "--region", "us-east"]
    ports: ["127.0.0.1:${HOST_PORT_6401:-6401}:6400", "127.0.0.1:${HOST_PORT_9401:-9401}:9400"]
  sidecar-eu-west:
    <<: *sidecar
    command: ["foreshard-sidecar", "--config", "/etc/foreshard/readable.yaml", "--region", "eu-west"]
    ports: ["127.0.0.1:${HOST_PORT_6402:-6402}:6400", "127.0.0.1:${HOST_PORT_9402:-9402}:9400"]
  sidecar-ap-northeast:
    <<: *sidecar
    command: ["foreshard-sidecar", "--config", "/etc/foreshard/readable.yaml", "--region", "ap-northeast"]
    ports: ["127.0.0.1:${HOST_PORT_6403:-6403}:6400", "127.0.0.1:${HOST_PORT_9403:-9403}:9400"]

  jobmanager:
    <<: *flink
    build: {context: ., dockerfile: docker/flink.Dockerfile}
    command: ["jobmanager"]
    mem_limit: 640m
    ports: ["127.0.0.1:${HOST_PORT_8081:-8081}:8081"]
    healthcheck: {<<: *check, test: ["CMD", "healthy", "127.0.0.1", "8081", "/overview"]}
  taskmanager:
    <<: *flink
    command: ["taskmanager"]
    mem_limit: 1024m
    depends_on: {jobmanager: {condition: service_healthy}}
    healthcheck: {<<: *check, test: ["CMD", "healthy", "jobmanager", "8081", "/overview", "\"taskmanagers\":1"]}
  # Submits the jobs, and again from their checkpoints when the job manager has restarted.
  submit:
    <<: *flink
    command: ["submit-jobs", "--watch", "jobmanager:8081", "--config", "/etc/foreshard/readable.yaml"]
    mem_limit: 288m
    healthcheck: {<<: *check, test: ["CMD", "submit-jobs", "--check", "jobmanager:8081"]}
    depends_on:
      jobmanager: {condition: service_healthy}
      taskmanager: {condition: service_healthy}
      init: {condition: service_completed_successfully}

  # The example shop: its tables, their adoption, an instance in each region, and customers who travel.
  shop-tables:
    <<: *shop
    build: {context: ., dockerfile: docker/shop.Dockerfile}
    restart: "no"
    command: ["shop-tables", "/opt/shop/schema.sql", "postgresql://postgres-us-east", "postgresql://postgres-eu-west", "postgresql://postgres-ap-northeast"]
    environment: {PGUSER: foreshard, PGPASSWORD: foreshard}
    mem_limit: 32m
    depends_on: {init: {condition: service_completed_successfully, restart: true}}
  shop-set-up:
    <<: *foreshard
    restart: "no"
    command: ["foreshard", "tables", "set-up", "shop", "--partition", "us-east-1", "--config", "/etc/foreshard/readable.yaml"]
    depends_on: {init: {condition: service_completed_successfully}, shop-tables: {condition: service_completed_successfully, restart: true}}
  shop-us-east:
    <<: *shop
    environment: {<<: *shop-environment, SHOP_SIDECAR: "redis://sidecar-us-east:6400"}
    ports: ["127.0.0.1:${HOST_PORT_8001:-8001}:8080"]
    depends_on: {shop-set-up: {condition: service_completed_successfully}, sidecar-us-east: {condition: service_healthy}}
  shop-eu-west:
    <<: *shop
    environment: {<<: *shop-environment, SHOP_SIDECAR: "redis://sidecar-eu-west:6400"}
    ports: ["127.0.0.1:${HOST_PORT_8002:-8002}:8080"]
    depends_on: {shop-set-up: {condition: service_completed_successfully}, sidecar-eu-west: {condition: service_healthy}}
  shop-ap-northeast:
    <<: *shop
    environment: {<<: *shop-environment, SHOP_SIDECAR: "redis://sidecar-ap-northeast:6400"}
    ports: ["127.0.0.1:${HOST_PORT_8003:-8003}:8080"]
    depends_on: {shop-set-up: {condition: service_completed_successfully}, sidecar-ap-northeast: {condition: service_healthy}}
  traffic:
    <<: *shop
    command: ["shop-traffic", "http://shop-us-east:8080", "http://shop-eu-west:8080", "http://shop-ap-northeast:8080"]
    mem_limit: 32m
    healthcheck: {<<: *check, test: ["CMD", "curl", "--silent", "http://shop-us-east:8080/"]}
    depends_on:
      shop-us-east: {condition: service_healthy}
      shop-eu-west: {condition: service_healthy}
      shop-ap-northeast: {condition: service_healthy}

  prometheus:
    image: foreshard/prometheus
    pull_policy: never
    build: {context: ., dockerfile: docker/prometheus.Dockerfile}
    mem_limit: 224m
    ports: ["127.0.0.1:${HOST_PORT_9090:-9090}:9090"]
    healthcheck: {<<: *check, test: ["CMD", "wget", "-q", "--spider", "http://127.0.0.1:9090/-/ready"]}
    restart: unless-stopped
  # Everybody may look at the dashboard, and nobody can log in to change it.
  grafana:
    image: foreshard/grafana
    pull_policy: never
    build: {context: ., dockerfile: docker/grafana.Dockerfile}
    mem_limit: 576m
    environment:
      GOMEMLIMIT: 320MiB
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/foreshard.json
    ports: ["127.0.0.1:${HOST_PORT_3000:-3000}:3000"]
    healthcheck: {<<: *check, test: ["CMD", "wget", "-q", "--spider", "http://127.0.0.1:3000/api/health"]}
    depends_on: {prometheus: {condition: service_healthy}}
    restart: unless-stopped
