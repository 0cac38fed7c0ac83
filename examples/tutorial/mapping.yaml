# How the analyzer reads the tutorial's log, which has nginx's default format. docs/guides/logs.md explains each option.
accessLogs:
  customer: path ~ ^/tenants/([^/]+)
  region: remote_addr
  aliases:
    us-east: [192.0.2.0/24]
    eu-west: [198.51.100.0/24]
