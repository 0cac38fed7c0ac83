# Grafana with Foreshard's dashboard. Mounted files would be unreadable after a checkout with umask 027.
FROM grafana/grafana:13.2.6
# Docker gives this mode to the folders that it creates, too.
COPY --chmod=755 docker/grafana-datasource.yml /etc/grafana/provisioning/datasources/prometheus.yml
COPY --chmod=755 docker/grafana-dashboards.yml /etc/grafana/provisioning/dashboards/foreshard.yml
COPY --chmod=755 distribution/src/main/monitoring/dashboard.json /etc/grafana/dashboards/foreshard.json
