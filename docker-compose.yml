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

# One service builds each of our three images, because parallel builds of one tag collide. They are never pulled: the names belong to
# somebody else on Docker Hub, or may one day.
x-foreshard: &foreshard
  image: foreshard/services
  pull_policy: never
  volumes: ["./docker/foreshard.yaml:/etc/foreshard/foreshard.yaml:ro"]
  depends_on: {init: {condition: service_completed_successfully}}
  environment: {FORESHARD_CONFIG: /etc/foreshard/foreshard.yaml}
  mem_limit: 1g
  stop_grace_period: 20s
  restart: unless-stopped

x-executor: &executor
  <<: *foreshard
  healthcheck: {test: ["CMD", "healthy", "127.0.0.1", "8090", "/health"], interval: 3s, timeout: 5s, retries: 40}

x-sidecar: &sidecar
  <<: *foreshard
  healthcheck: {test: ["CMD", "healthy", "127.0.0.1", "9400", "/health"], interval: 3s, timeout: 5s, retries: 40}

x-shop: &shop
  image: foreshard/shop
  pull_policy: never
  healthcheck: {test: ["CMD", "curl", "--silent", "http://127.0.0.1:8080/"], interval: 3s, timeout: 5s, retries: 60}
  restart: unless-stopped

x-shop-environment: &shop-environment {SERVER_ADDRESS: 0.0.0.0, SHOP_PASSWORD: shop}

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

  postgres-us-east: {<<: *postgres, volumes: ["postgres-us-east:/var/lib/postgresql"], ports: ["127.0.0.1:5441:5432"]}
  postgres-eu-west: {<<: *postgres, volumes: ["postgres-eu-west:/var/lib/postgresql"], ports: ["127.0.0.1:5442:5432"]}
  postgres-ap-northeast: {<<: *postgres, volumes: ["postgres-ap-northeast:/var/lib/postgresql"], ports: ["127.0.0.1:5443:5432"]}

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

  # The example shop: its tables, their adoption, an instance in each region, and customers who travel.
  shop-tables:
    <<: *shop
    build: {context: ., dockerfile: docker/shop.Dockerfile}
    restart: "no"
    command: ["shop-tables", "/opt/shop/schema.sql", "postgresql://postgres-us-east", "postgresql://postgres-eu-west", "postgresql://postgres-ap-northeast"]
    environment: {PGUSER: foreshard, PGPASSWORD: foreshard}
    depends_on: {init: {condition: service_completed_successfully}}
  shop-set-up:
    <<: *foreshard
    restart: "no"
    command: ["foreshard", "tables", "set-up", "shop", "--partition", "us-east-1", "--config", "/etc/foreshard/foreshard.yaml"]
    depends_on: {init: {condition: service_completed_successfully}, shop-tables: {condition: service_completed_successfully}}
  shop-us-east:
    <<: *shop
    environment: {<<: *shop-environment, SHOP_SIDECAR: "redis://sidecar-us-east:6400"}
    ports: ["127.0.0.1:8001:8080"]
    depends_on: {shop-set-up: {condition: service_completed_successfully}, sidecar-us-east: {condition: service_healthy}}
  shop-eu-west:
    <<: *shop
    environment: {<<: *shop-environment, SHOP_SIDECAR: "redis://sidecar-eu-west:6400"}
    ports: ["127.0.0.1:8002:8080"]
    depends_on: {shop-set-up: {condition: service_completed_successfully}, sidecar-eu-west: {condition: service_healthy}}
  shop-ap-northeast:
    <<: *shop
    environment: {<<: *shop-environment, SHOP_SIDECAR: "redis://sidecar-ap-northeast:6400"}
    ports: ["127.0.0.1:8003:8080"]
    depends_on: {shop-set-up: {condition: service_completed_successfully}, sidecar-ap-northeast: {condition: service_healthy}}
  traffic:
    <<: *shop
    command: ["shop-traffic", "http://shop-us-east:8080", "http://shop-eu-west:8080", "http://shop-ap-northeast:8080"]
    healthcheck: {test: ["CMD", "curl", "--silent", "http://shop-us-east:8080/"], interval: 10s, timeout: 5s, retries: 6}
    depends_on:
      shop-us-east: {condition: service_healthy}
      shop-eu-west: {condition: service_healthy}
      shop-ap-northeast: {condition: service_healthy}

  prometheus:
    image: prom/prometheus:v3.13.5
    volumes:
      - ./docker/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./distribution/src/main/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
    ports: ["127.0.0.1:9090:9090"]
    healthcheck: {test: ["CMD", "wget", "-q", "--spider", "http://127.0.0.1:9090/-/ready"], interval: 3s, timeout: 5s, retries: 40}
    restart: unless-stopped
  # Everybody may look at the dashboard, and nobody can log in to change it.
  grafana:
    image: grafana/grafana:13.2.6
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
