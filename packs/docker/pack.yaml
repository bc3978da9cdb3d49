name: docker
version: 1.0.0
summary: Docker container status and resource usage.
topics: [monitoring, metrology]
keywords: [docker, container, podman, image, health]
