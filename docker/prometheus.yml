# What the Prometheus of docker-compose.yml scrapes. Hosts are the names of its services.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: foreshard-executors
    static_configs:
      - targets: ["executor-1:8090", "executor-2:8090"]
  - job_name: foreshard-sidecars
    static_configs:
      - targets: ["sidecar-us-east:9400", "sidecar-eu-west:9400", "sidecar-ap-northeast:9400"]
  - job_name: foreshard-flink
    static_configs:
      - targets: ["jobmanager:9249", "taskmanager:9249"]
