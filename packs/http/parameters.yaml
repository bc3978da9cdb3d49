targets:
  type: strings
  default: []
  options: [name, expect, contains, timeout, slow, follow, verify, ca, servername, method, header, body, encode_secrets, json, user, password, bearer, proxy, proxy_user, proxy_password]
  help: >-
    URLs to probe, one per entry, each followed by options: expect=200 (also 200-299 or 200,301; default: 200-399),
    contains="status ok", timeout=5s (up to 60s), slow=1s, follow=3 (redirects to any host; default: none), verify=no (accept any
    certificate), ca=/etc/ssl/ca.pem, servername=shop.example, method=POST, body='{"a":1}', encode_secrets=yes
    (escape secrets in a JSON, form or XML body), header="Accept: text/html" and json=db.status=UP
    (both repeatable), user=monitor, password=${NAME}, bearer=${NAME}, proxy=http://proxy.example:3128, proxy_user=monitor,
    proxy_password=${NAME}, name=shop. For example: https://shop.example/health expect=200 contains=ok
secrets:
  type: string
  default: ""
  secret: true
  multiline: true
  referenced_by: targets
  help: Credentials, one NAME=value per line. Targets refer to them as ${NAME} in password, bearer, proxy_password, header and body.
slow_ms:
  type: float
  default: 2000
  min: 0
  unit: ms
  help: Warning threshold for total response time, for targets without slow=. 0 disables it.
