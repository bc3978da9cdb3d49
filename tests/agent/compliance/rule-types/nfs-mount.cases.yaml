drifted: {mount_point: /srv, server: nas, directory: /srv}
# A container cannot mount NFS, so this only changes a file.
converging:
  - {mount_point: /media, present: false}
