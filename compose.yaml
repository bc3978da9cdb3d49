# Run `npm pack` first. See docs/operations/install.md.
services:
  opsbro:
    build: .
    hostname: opsbro
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      # Host names in links and in the certificate.
      OPSBRO_NAMES: localhost
    ports:
      - "127.0.0.1:7788:7788"
    tmpfs:
      - /tmp
    volumes:
      - data:/data

volumes:
  data:
