drifted: {name: web}
converging:
  - {name: web, uid: 2000, gid: 2000, display_name: Web, home_dir: /home/web}
after: [group]
