name: zfs
version: 1.0.0
summary: ZFS pool health, device errors and capacity.
topics: [automatic detection, monitoring, metrology]
keywords: [zfs, zpool, raid, disk]
