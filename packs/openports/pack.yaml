name: openports
version: 1.0.0
summary: Open ports, their listening processes, and unexpected ports.
topics: [monitoring, metrology, system compliance]
keywords: [ports, sockets, listen, tcp, udp, firewall]
