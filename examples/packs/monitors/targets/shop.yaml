type: http
target: https://shop.example.org/health
contains: ok
interval: 30s
