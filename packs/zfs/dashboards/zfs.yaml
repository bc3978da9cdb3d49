title: ZFS
if_group: zfs
panels:
  - title: Usage by pool
    series:
      - metric: zfs.pools.used_percent
