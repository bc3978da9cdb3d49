nginx_config:
  type: strings
  default: [/etc/nginx/nginx.conf, /usr/local/nginx/conf/nginx.conf]
  help: Main nginx configuration file. The first one that exists is read.
apache_config:
  type: strings
  default: [/etc/apache2/apache2.conf, /etc/httpd/conf/httpd.conf, /etc/apache2/httpd.conf]
  help: Main Apache configuration file. The first one that exists is read.
haproxy_config:
  type: strings
  default: [/etc/haproxy/haproxy.cfg]
  help: HAProxy configuration file. The first one that exists is read.
caddy_config:
  type: strings
  default: [/var/lib/caddy/.config/caddy/autosave.json, /root/.config/caddy/autosave.json]
  help: Caddy's configuration as JSON, which it saves at each load. The first one that exists is read.
warning_days:
  type: float
  default: 14
  min: 0
  help: Warning threshold for days until certificate expiry. Scaled down for short-lived certificates.
critical_days:
  type: float
  default: 3
  min: 0
  help: Critical threshold for days until certificate expiry. Scaled down for short-lived certificates.
errors_warning:
  type: float
  default: 10
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for the share of 5xx responses.
errors_critical:
  type: float
  default: 50
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for the share of 5xx responses.
errors_min:
  type: int
  default: 5
  min: 1
  max: 100
  help: Minimum number of 5xx responses for an alert.
traffic_factor:
  type: float
  default: 10
  min: 1
  help: Warn when a web server receives this many times fewer requests than usual.
traffic_min:
  type: float
  default: 20
  min: 0
  help: Requests per minute that must be missing for a traffic warning.
success_factor:
  type: float
  default: 4
  min: 1
  help: Warn when the share and the number of successful responses are this many times lower than usual.
success_min:
  type: float
  default: 5
  min: 0
  help: Successful responses per minute that must be missing for a warning.
