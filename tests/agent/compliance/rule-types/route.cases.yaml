drifted: {to: 10.0.0.0/8, via: 10.0.0.1}
converging:
  - {to: 10.9.0.0/16, via: $GATEWAY}
  - {to: fd00:9::/64, device: eth0}
