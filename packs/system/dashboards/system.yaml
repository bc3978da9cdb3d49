title: Host
panels:
  - title: CPU
    kind: area
    series:
      - { metric: cpustats.%user, labels: { cpu: cpu_all }, name: user }
      - { metric: cpustats.%system, labels: { cpu: cpu_all }, name: system }
      - { metric: cpustats.%iowait, labels: { cpu: cpu_all }, name: iowait }
      - { metric: cpustats.%steal, labels: { cpu: cpu_all }, name: steal }
  - title: Memory
    series:
      - { metric: memory.phys_used, name: memory }
      - { metric: memory.swap_used, name: swap }
  - title: Network
    series:
      - { metric: networktraffic.recv_bytes/s }
      - { metric: networktraffic.trans_bytes/s }
  - title: Network errors and drops
    series:
      - { metric: networktraffic.recv_errs/s }
      - { metric: networktraffic.trans_errs/s }
      - { metric: networktraffic.recv_drop/s }
      - { metric: networktraffic.trans_drop/s }
  - title: Disks
    series:
      - { metric: iostats.read_bytes/s }
      - { metric: iostats.write_bytes/s }
  - title: Disk utilisation
    series:
      - { metric: "iostats.util%" }
