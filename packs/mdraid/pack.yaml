name: mdraid
version: 1.0.0
summary: Status of Linux software RAID arrays.
topics: [monitoring, metrology]
keywords: [raid, md, mdadm, disk]
