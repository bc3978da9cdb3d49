type: heartbeat
schedule: 30 3 * * *
timezone: Europe/Paris
grace: 1h
read_output: signals
