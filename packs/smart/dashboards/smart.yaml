title: SMART
if_group: smart
panels:
  - title: Temperature
    series:
      - metric: smart.disks.temperature
  - title: Reallocated sectors
    series:
      - metric: smart.disks.reallocated_sectors
  - title: SSD wear
    series:
      - metric: smart.disks.wear_percent
