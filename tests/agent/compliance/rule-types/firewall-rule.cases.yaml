drifted: {chain: no-such-chain-here, rule: accept}
converging:
  - {rule: "tcp dport { 443, 22 } accept"}
