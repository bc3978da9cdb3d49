summary: ZFS is loaded, or a pool is required
if: "len({{parameters.required_pools}}) > 0 or (file_exists('/sys/module/zfs') and file_exists('/sbin/zpool'))"
groups: [zfs]
interval: 5m
