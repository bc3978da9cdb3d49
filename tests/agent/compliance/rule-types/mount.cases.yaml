drifted: {mount_point: /srv, device: tmpfs, type: tmpfs}
converging:
  - {mount_point: /mnt, device: tmpfs, type: tmpfs, options: "size=1m,noexec"}
