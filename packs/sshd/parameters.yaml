failed_logins_warning:
  type: float
  default: 0
  min: 0
  help: Warning threshold for failed password logins per minute, sustained for ten minutes. 0 disables it.
