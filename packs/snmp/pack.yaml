name: snmp
version: 1.0.0
summary: Profiles for switches, storage and UPS units that are polled over SNMP.
topics: [monitoring, metrology]
keywords: [snmp, switch, nas, ups, devices]
