# The whole of Foreshard on one machine: docker compose up --build
# docs/operations/docker.md explains it, and says what of it was tested.
# Every published port is bound to loopback. The passwords are for trying out; docker/foreshard.yaml holds the other end.
# All services are on one machine, without the delays between regions; scripts/stack has them.
name: foreshard

x-postgres: &postgres
  image: postgres:18
  environment:
    POSTGRES_USER: foreshard
    POSTGRES_PASSWORD: foreshard
    POSTGRES_DB: foreshard
  healthcheck: {test: ["CMD-SHELL", "pg_isready -h 127.0.0.1 -U foreshard -d foreshard"], interval: 2s, timeout: 2s, retries: 60}
  restart: unless-stopped

x-redis: &redis
  image: redis:8
  command: ["redis-server", "--save", "", "--maxmemory", "128mb", "--maxmemory-policy", "allkeys-lru"]
  healthcheck: {test: ["CMD", "redis-cli", "ping"], interval: 2s, timeout: 2s, retries: 60}
  restart: unless-stopped

# One service builds each of our two images, because parallel builds of one tag collide. They are never pulled: the names belong to
# somebody else on Docker Hub, or may one day.
x-foreshard: &foreshard
  image: foreshard/services
  pull_policy: never
  volumes: ["./docker/foreshard.yaml:/etc/foreshard/foreshard.yaml:ro"]
  depends_on: {init: {condition: service_completed_successfully}}
  restart: unless-stopped

x-executor: &executor
  <<: *foreshard
  healthcheck: {test: ["CMD", "healthy", "127.0.0.1", "8090", "/health"], interval: 3s, timeout: 5s, retries: 40}

x-sidecar: &sidecar
  <<: *foreshard
  healthcheck: {test: ["CMD", "healthy", "127.0.0.1", "9400", "/health"], interval: 3s, timeout: 5s, retries: 40}

x-flink: &flink
  image: foreshard/flink
  pull_policy: never
  volumes:
    - ./docker/foreshard.yaml:/etc/foreshard/foreshard.yaml:ro
    - flink-state:/opt/flink/state
  environment:
    FLINK_PROPERTIES: |
      jobmanager.rpc.address: jobmanager
      taskmanager.numberOfTaskSlots: 4
      taskmanager.memory.process.size: 2g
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
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,HOST://127.0.0.1:9094
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ["kafka:/var/lib/kafka/data"]
    ports: ["127.0.0.1:9094:9094"]
    healthcheck: {test: ["CMD-SHELL", "/opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server 127.0.0.1:9092 > /dev/null"], interval: 5s, timeout: 10s, retries: 30}
    restart: unless-stopped

  etcd:
    image: quay.io/coreos/etcd:v3.6.14
    command: ["etcd", "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379", "--data-dir=/var/lib/etcd", "--auto-compaction-retention=1h"]
    volumes: ["etcd:/var/lib/etcd"]
    ports: ["127.0.0.1:2379:2379"]
    healthcheck: {test: ["CMD", "etcdctl", "endpoint", "health"], interval: 2s, timeout: 5s, retries: 60}
    restart: unless-stopped

  postgres-us-east: {<<: *postgres, volumes: ["postgres-us-east:/var/lib/postgresql"]}
  postgres-eu-west: {<<: *postgres, volumes: ["postgres-eu-west:/var/lib/postgresql"]}
  postgres-ap-northeast: {<<: *postgres, volumes: ["postgres-ap-northeast:/var/lib/postgresql"]}

  redis-us-east: {<<: *redis}
  redis-eu-west: {<<: *redis}
  redis-ap-northeast: {<<: *redis}

  init:
    <<: *foreshard
    build: {context: ., dockerfile: docker/Dockerfile}
    restart: "no"
    command: ["foreshard", "init", "--config", "/etc/foreshard/foreshard.yaml"]
    depends_on:
      kafka: {condition: service_healthy}
      etcd: {condition: service_healthy}
      postgres-us-east: {condition: service_healthy}
      postgres-eu-west: {condition: service_healthy}
      postgres-ap-northeast: {condition: service_healthy}
      redis-us-east: {condition: service_healthy}
      redis-eu-west: {condition: service_healthy}
      redis-ap-northeast: {condition: service_healthy}

  executor-1:
    <<: *executor
    command: ["foreshard-executor", "--config", "/etc/foreshard/foreshard.yaml", "--id", "executor-1", "--region", "us-east"]
    ports: ["127.0.0.1:8091:8090", "127.0.0.1:8471:8470"]
  executor-2:
    <<: *executor
    command: ["foreshard-executor", "--config", "/etc/foreshard/foreshard.yaml", "--id", "executor-2", "--region", "us-east"]
    ports: ["127.0.0.1:8092:8090", "127.0.0.1:8472:8470"]

  sidecar-us-east:
    <<: *sidecar
    command: ["foreshard-sidecar", "--config", "/etc/foreshard/foreshard.yaml", "--region", "us-east"]
    ports: ["127.0.0.1:6401:6400", "127.0.0.1:9401:9400"]
  sidecar-eu-west:
    <<: *sidecar
    command: ["foreshard-sidecar", "--config", "/etc/foreshard/foreshard.yaml", "--region", "eu-west"]
    ports: ["127.0.0.1:6402:6400", "127.0.0.1:9402:9400"]
  sidecar-ap-northeast:
    <<: *sidecar
    command: ["foreshard-sidecar", "--config", "/etc/foreshard/foreshard.yaml", "--region", "ap-northeast"]
    ports: ["127.0.0.1:6403:6400", "127.0.0.1:9403:9400"]

  jobmanager:
    <<: *flink
    build: {context: ., dockerfile: docker/flink.Dockerfile}
    command: ["jobmanager"]
    ports: ["127.0.0.1:8081:8081"]
    healthcheck: {test: ["CMD", "healthy", "127.0.0.1", "8081", "/overview"], interval: 3s, timeout: 5s, retries: 40}
  taskmanager:
    <<: *flink
    command: ["taskmanager"]
    depends_on: {jobmanager: {condition: service_healthy}}
    healthcheck: {test: ["CMD", "healthy", "jobmanager", "8081", "/overview", "\"taskmanagers\":1"], interval: 3s, timeout: 5s, retries: 40}
  # Submits the jobs, and again from their checkpoints when the job manager has restarted.
  submit:
    <<: *flink
    command: ["submit-jobs", "--watch", "jobmanager:8081", "--config", "/etc/foreshard/foreshard.yaml"]
    healthcheck: {test: ["CMD", "submit-jobs", "--check", "jobmanager:8081"], interval: 5s, timeout: 10s, retries: 6, start_period: 3m}
    depends_on:
      jobmanager: {condition: service_healthy}
      taskmanager: {condition: service_healthy}
      init: {condition: service_completed_successfully}

  prometheus:
    image: prom/prometheus:v3.5.0
    volumes:
      - ./docker/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./distribution/src/main/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
    ports: ["127.0.0.1:9090:9090"]
    healthcheck: {test: ["CMD", "wget", "-q", "--spider", "http://127.0.0.1:9090/-/ready"], interval: 3s, timeout: 5s, retries: 40}
    restart: unless-stopped
  # Everybody may look at the dashboard, and nobody can log in to change it.
  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/foreshard.json
    volumes:
      - ./docker/grafana-datasource.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro
      - ./docker/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/foreshard.yml:ro
      - ./distribution/src/main/monitoring/dashboard.json:/etc/grafana/dashboards/foreshard.json:ro
    ports: ["127.0.0.1:3000:3000"]
    healthcheck: {test: ["CMD", "wget", "-q", "--spider", "http://127.0.0.1:3000/api/health"], interval: 3s, timeout: 5s, retries: 40}
    depends_on: {prometheus: {condition: service_healthy}}
    restart: unless-stopped
