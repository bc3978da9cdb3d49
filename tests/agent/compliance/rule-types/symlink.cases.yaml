drifted: {link: /etc/localtime, target: x}
converging:
  - {link: /opt/current, target: code}
after: [git-checkout]
