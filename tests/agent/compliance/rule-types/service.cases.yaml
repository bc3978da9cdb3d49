drifted: {service: no-such-service-here, running: true}
converging:
  - {service: ssh, running: true, enabled: true}
