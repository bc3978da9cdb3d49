name: ipmi
version: 1.0.0
summary: Temperatures, fans, voltages and power supplies from the local BMC.
topics: [automatic detection, monitoring, metrology]
keywords: [ipmi, bmc, hardware, sensors]
