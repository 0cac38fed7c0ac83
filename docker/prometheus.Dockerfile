# Prometheus with the composition's targets and Foreshard's alerts. Mounted files would be unreadable after a checkout with umask 027.
FROM prom/prometheus:v3.13.5
COPY --chmod=644 docker/prometheus.yml distribution/src/main/monitoring/alerts.yml /etc/prometheus/
