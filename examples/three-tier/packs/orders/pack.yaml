name: orders
version: 1.0.0
summary: An application with PostgreSQL behind HAProxy, for Debian 13.
