name: azure
version: 1.0.0
summary: Azure virtual machine metadata and scheduled maintenance. Disabled by default.
topics: [automatic detection, monitoring]
keywords: [azure, cloud, maintenance, spot]
