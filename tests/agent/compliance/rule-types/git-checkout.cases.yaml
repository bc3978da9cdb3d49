drifted: {directory: /x, url: /y, commit: "0000000000000000000000000000000000000000"}
converging:
  - {directory: /opt/code, url: /srv/origin, commit: $COMMIT}
