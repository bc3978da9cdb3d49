token:
  type: string
  default: ""
  secret: true
  bound_to: [host, port]
  help: Secret of an API token with the role PVEAuditor on /. The form USER@REALM!NAME=SECRET also works, and overrides token_id.
token_id:
  type: string
  default: opsbro@pve!monitoring
  help: ID of the API token.
host:
  type: string
  default: 127.0.0.1
  help: Address of this host's API. Change it only if pveproxy has a LISTEN_IP or rejects local connections.
port:
  type: int
  default: 8006
  min: 1
  max: 65535
  help: API port.
storage_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for storage usage, and for the data and metadata of thin pools.
storage_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for storage usage, and for the data and metadata of thin pools.
backup_late_hours:
  type: float
  default: 6
  min: 0
  max: 8760
  help: How long after its scheduled time a backup may be missing.
unlisted_storage:
  type: strings
  default: []
  help: Storage or dump directories whose backups are not listed, such as disks that should sleep. A deleted backup is not noticed there.
replication_late_minutes:
  type: int
  default: 60
  min: 1
  help: How long after its scheduled time a replication may be missing.
no_backup_tags:
  type: strings
  default: [no-backup]
  help: Guests with one of these Proxmox tags need no backup job.
on_demand_tags:
  type: strings
  default: [on-demand]
  help: Guests with one of these Proxmox tags may stop at any time, such as desktops that are shut down from inside.
