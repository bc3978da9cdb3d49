name: windows
version: 1.0.0
summary: CPU, memory, disk and service checks for Windows hosts.
topics: [monitoring, metrology]
keywords: [windows, service]
