drifted: {key: vm.swappiness, value: 1}
# Scoped to the container's network namespace.
converging:
  - {key: net.ipv4.ip_local_port_range, value: 20000 50000}
