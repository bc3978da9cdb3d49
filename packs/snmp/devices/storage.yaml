summary: Usage of each file system, from HOST-RESOURCES-MIB
columns:
  type: 1.3.6.1.2.1.25.2.3.1.2
  name: 1.3.6.1.2.1.25.2.3.1.3
  block_bytes: 1.3.6.1.2.1.25.2.3.1.4
  size: 1.3.6.1.2.1.25.2.3.1.5
  used: 1.3.6.1.2.1.25.2.3.1.6
name: "{{item.name}}"
variables:
  # Large volumes overflow these signed 32-bit values.
  size: "{{item.size}} % 2 ** 32"
  used: "{{item.used}} % 2 ** 32"
  percent: "round(100 * {{variables.used}} / {{variables.size}}, 1)"
  shown: "'%g' % {{variables.percent}}"
skip_if: >-
  {{item.type}} != '1.3.6.1.2.1.25.2.1.4' or {{item.size}} == 0
  or ({{parameters.storage_ignored}} != '' and regexp_match({{parameters.storage_ignored}}, {{item.name}}))
metrics:
  disk_percent: { value: "{{variables.percent}}", unit: percent, title: Disk usage }
  disk_used_bytes:
    value: "{{variables.used}} * {{item.block_bytes}}"
    unit: bytes
    title: Used disk space
critical_if: "{{variables.percent}} >= {{parameters.storage_critical}}"
warning_if: "{{variables.percent}} >= {{parameters.storage_warning}}"
recover_if: "{{variables.percent}} < {{parameters.storage_warning}} - 1"
ok_output: "{{item.name}} is {{variables.shown}} % full"
warning_output: "{{item.name}} is {{variables.shown}} % full (threshold {{parameters.storage_warning}} %)"
critical_output: "{{item.name}} is {{variables.shown}} % full (threshold {{parameters.storage_critical}} %)"
attempts: 2
