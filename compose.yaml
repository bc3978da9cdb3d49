# The server, and an agent that monitors this Docker host. Set the variables in a file named .env.
# See docs/operations/containers.md.
services:
  opsbro:
    image: opsbro
    pull_policy: never
    build: .
    hostname: opsbro
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      # The dashboard then suggests Compose commands.
      OPSBRO_INSTALLATION: compose
      # Host names in links and in the certificate.
      OPSBRO_NAMES: ${OPSBRO_NAMES:-localhost}
      OPSBRO_PORT: ${OPSBRO_PORT:-7788}
      # An agent inside this container keeps running if the volume already has one.
      OPSBRO_AGENT: ${OPSBRO_AGENT:-existing}
    ports:
      - "${OPSBRO_ADDRESS:-127.0.0.1}:${OPSBRO_PORT:-7788}:${OPSBRO_PORT:-7788}"
    tmpfs:
      - /tmp
    volumes:
      - data:/data

  # These privileges are equivalent to root access to the host.
  agent:
    image: opsbro
    pull_policy: never
    depends_on: [opsbro]
    command: agent start
    user: root
    restart: unless-stopped
    healthcheck:
      disable: true
    environment:
      OPSBRO_HOST_ROOT: /host
      # At "info", the agent's start scrolls the server's First visit link off the screen.
      OPSBRO_LOG_LEVEL: ${OPSBRO_AGENT_LOG_LEVEL:-warn}
      OPSBRO_SERVER: wss://${OPSBRO_ADDRESS:-127.0.0.1}:${OPSBRO_PORT:-7788}
      # The agent requests its join string through the server's socket in this directory.
      OPSBRO_SERVER_DATA: /data
    volumes:
      # Docker adds rslave by itself. If it cannot, the agent explains why.
      - /:/host:ro
      - agent:/var/lib/opsbro
      - data:/data:ro
    pid: host
    network_mode: host
    uts: host
    ipc: host
    cgroup: host
    read_only: true
    cap_drop: [ALL]
    cap_add: [SYS_CHROOT, SYS_PTRACE, DAC_OVERRIDE, NET_RAW]
    security_opt: ["no-new-privileges:true", "apparmor:unconfined", "label:disable"]

volumes:
  data:
  agent:
