name: programs
version: 1.0.0
summary: Runs custom programs and scripts and stores their output as metrics.
topics: [metrology, monitoring]
keywords: [script, program, custom, metrics, json, perfdata]
