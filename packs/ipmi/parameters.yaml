sensors_ignored:
  type: strings
  default: []
  help: Names of sensors to ignore, as shown by ipmitool sdr elist.
