summary: The orders application
group: app
name: orders
port: 8080
probe: http
