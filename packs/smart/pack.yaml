name: smart
version: 1.0.0
summary: SMART health, bad sectors, wear and temperature of SATA, SAS and NVMe disks.
topics: [automatic detection, monitoring, metrology]
keywords: [smart, smartctl, disk, nvme, hardware]
