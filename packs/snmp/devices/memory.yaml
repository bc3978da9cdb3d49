summary: Memory usage, from HOST-RESOURCES-MIB
# Net-SNMP counts the page cache as used; see net-snmp-memory.
unless_object_id: 1.3.6.1.4.1.8072
columns:
  type: 1.3.6.1.2.1.25.2.3.1.2
  name: 1.3.6.1.2.1.25.2.3.1.3
  size: 1.3.6.1.2.1.25.2.3.1.5
  used: 1.3.6.1.2.1.25.2.3.1.6
name: "{{item.name}}"
skip_if: "{{item.type}} != '1.3.6.1.2.1.25.2.1.2' or {{item.size}} <= 0"
metrics:
  memory_percent: { value: "100 * {{item.used}} / {{item.size}}", unit: percent, title: Memory usage }
