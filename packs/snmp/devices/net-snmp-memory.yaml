summary: Memory usage without buffers and cache, from UCD-SNMP-MIB
columns:
  total: 1.3.6.1.4.1.2021.4.5.0
  free: 1.3.6.1.4.1.2021.4.6.0
  buffers: 1.3.6.1.4.1.2021.4.14.0
  cached: 1.3.6.1.4.1.2021.4.15.0
name: "'Memory'"
variables:
  total: "int({{item.total}})"
  used: "{{variables.total}} - int({{item.free}}) - int({{item.buffers||0}}) - int({{item.cached}})"
skip_if: "is_missing({{item.cached}})"
metrics:
  memory_percent:
    value: >-
      100 * {{variables.used}} / {{variables.total}}
      if 0 <= {{variables.used}} <= {{variables.total}} else None
    unit: percent
    title: Memory usage
