summary: Memory usage without buffers and cache, from HOST-RESOURCES-MIB
columns:
  name: 1.3.6.1.2.1.25.2.3.1.3
  size: 1.3.6.1.2.1.25.2.3.1.5
  type: 1.3.6.1.2.1.25.2.3.1.2
  used: 1.3.6.1.2.1.25.2.3.1.6
  ucd_total: 1.3.6.1.4.1.2021.4.5.0
  ucd_cached: 1.3.6.1.4.1.2021.4.15.0
lookups:
  buffers:
    value: 1.3.6.1.2.1.25.2.3.1.6
    where: 1.3.6.1.2.1.25.2.3.1.3
    is: "['Memory buffers', 'Memory Buffers', 'RAM (Buffers)']"
  cached:
    value: 1.3.6.1.2.1.25.2.3.1.6
    where: 1.3.6.1.2.1.25.2.3.1.3
    is: "['Cached memory', 'Cached Memory', 'RAM (Cache)']"
  # Old versions of Net-SNMP report the cache only as a size.
  cache_size:
    value: 1.3.6.1.2.1.25.2.3.1.5
    where: 1.3.6.1.2.1.25.2.3.1.3
    is: "'Cached memory'"
name: "{{item.name}}"
variables:
  size: "int({{item.size}}) % 2 ** 32"
  cached: "{{item.cache_size||0}} if is_missing({{item.cached}}) else {{item.cached}}"
  used: "int({{item.used}}) % 2 ** 32 - int({{item.buffers||0}}) - int({{variables.cached}})"
# The profile net-snmp-memory covers devices with UCD-SNMP-MIB.
skip_if: >-
  not str({{item.type||''}}).endswith('.25.2.1.2') or {{variables.size}} == 0
  or regexp_match('^RAM [(]|^(memory buffers|cached memory)$', str({{item.name}}), ignore_case=True)
  or not (is_missing({{item.ucd_total}}) or is_missing({{item.ucd_cached}}))
metrics:
  memory_percent:
    value: >-
      100 * {{variables.used}} / {{variables.size}}
      if 0 <= {{variables.used}} <= {{variables.size}} else None
    unit: percent
    title: Memory usage
