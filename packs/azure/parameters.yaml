enabled:
  type: bool
  default: false
  help: Query the Instance Metadata Service on hosts in the group azure. This activates Scheduled Events, which can delay a restart requested in Azure.
url:
  type: string
  default: http://169.254.169.254
  help: Address of the Instance Metadata Service.
