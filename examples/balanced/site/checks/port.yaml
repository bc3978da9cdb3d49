summary: The web server accepts connections
if_group: web
interval: 10s
critical_if: not check_tcp('127.0.0.1', 80)
ok_output: port 80 is open
critical_output: port 80 is closed
