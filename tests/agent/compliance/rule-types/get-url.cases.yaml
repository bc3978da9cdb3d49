drifted: {url: https://127.0.0.1/x, file: /x}
converging:
  - {url: $URL, sha256: $SHA256, file: /opt/site.tar}
