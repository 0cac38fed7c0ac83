accessLogs:
  customer: path ~ ^/tenants/([^/]+)
  only: status ~ ^[23]
  topics:
    us-east: [nginx-us-east]
    eu-west: [nginx-eu-west]
