accessLogs:
  customer: path ~ ^/tenants/([^/]+)
  topics:
    us-east: [nginx-us-east]
    eu-west: [nginx-eu-west]
