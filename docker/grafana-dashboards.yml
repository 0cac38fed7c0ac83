apiVersion: 1
providers:
  - {name: foreshard, type: file, options: {path: /etc/grafana/dashboards}}
