name: printers
version: 1.0.0
summary: Supplies of printers that are polled over SNMP.
