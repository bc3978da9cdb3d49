summary: Usage of the processor's memory pool, from CISCO-MEMORY-POOL-MIB
if_object_id: 1.3.6.1.4.1.9
columns:
  used: 1.3.6.1.4.1.9.9.48.1.1.1.5.1
  free: 1.3.6.1.4.1.9.9.48.1.1.1.6.1
name: "'Processor'"
variables:
  used: "int({{item.used}})"
  free: "int({{item.free}})"
metrics:
  memory_percent:
    value: >-
      100 * {{variables.used}} / ({{variables.used}} + {{variables.free}})
      if min({{variables.used}}, {{variables.free}}) >= 0 else None
    unit: percent
    title: Memory usage
