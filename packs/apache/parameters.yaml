url:
  type: string
  default: http://127.0.0.1/server-status?auto
  help: URL of the machine-readable mod_status page. A remote URL is queried even if Apache is not running locally.
