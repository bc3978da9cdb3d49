port: { type: int, default: 8443, min: 1, max: 65535, help: Port of the web servers. }
tls_pem: { type: string, default: "", secret: true, multiline: true, help: Key and certificate. }
admins:
  type: mapping
  help: Accounts with sudo, and their public SSH keys.
  default:
    oncall: { present: true, ssh_keys: [] }
    release: { present: true, ssh_keys: [] }
