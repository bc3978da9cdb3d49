name: docker
version: 1.0.0
summary: Docker and Podman container status and resource usage.
topics: [monitoring, metrology]
keywords: [docker, container, podman, compose, image, health]
service:
  check: answers
  units: [docker]
discovered_services: docker.services
