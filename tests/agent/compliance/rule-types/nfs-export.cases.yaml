drifted: {directory: /srv, clients: [db]}
converging:
  - {directory: /mnt, clients: ["10.0.0.0/8(ro,fsid=1,no_subtree_check)"]}
after: [mount]
