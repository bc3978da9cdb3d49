summary: Name servers of the host
if: "len({{collector.resolver.findings}}) > 0"
interval: 30s
for_each: "{{collector.resolver.findings}}"
# A host on which DNS has never worked does not need it.
skip_if: "{{item.state}} == 'skipped' or ({{item.state}} != 'ok' and not {{item.remembered}})"
remember_if: "{{item.state}} == 'ok'"
critical_if: "{{item.remembered}} and {{item.state}} == 'critical'"
warning_if: "{{item.remembered}} and {{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
# A lost packet or a restart must not alert.
attempts: 3
traits:
  units: [systemd-resolved, unbound, dnsmasq, named, bind9, pdns-recursor, kresd, dnscrypt-proxy]
