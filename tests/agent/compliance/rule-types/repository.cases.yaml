drifted: {name: x, url: https://127.0.0.1, key: -----BEGIN PGP PUBLIC KEY BLOCK-----}
converging:
  - {name: site, url: file:///srv/site, suite: ./, key: $KEY}
