summary: Memory usage without buffers and cache, from UCD-SNMP-MIB
if_object_id: 1.3.6.1.4.1.8072
columns:
  total: 1.3.6.1.4.1.2021.4.5.0
  free: 1.3.6.1.4.1.2021.4.6.0
  buffers: 1.3.6.1.4.1.2021.4.14.0
  cached: 1.3.6.1.4.1.2021.4.15.0
name: "'Memory'"
variables:
  used: "{{item.total}} - {{item.free}} - {{item.buffers}} - {{item.cached}}"
metrics:
  memory_percent:
    value: "100 * max({{variables.used}}, 0) / {{item.total}}"
    unit: percent
    title: Memory usage
