type: http
title: Orders API
target: https://api.example.org/health
tags: [shop, production]
bearer: ${TOKEN}
headers:
  Accept: application/json
json:
  - status = UP
  - queues[0].size < 100
