summary: Network stack hardening.
if: "{{parameters.look}} and system_get_os() == 'linux'"
mode: audit
# No file change announces this drift.
interval: 1m
rules:
  - name: Redirects are ignored
    title: ICMP redirects are ignored
    why: "Forged ICMP redirects can divert traffic from the real router."
    if: "file_exists('/proc/sys/net/ipv4/conf/all/accept_redirects')"
    sysctl: {key: net.ipv4.conf.all.accept_redirects, value: 0, kept: false, persist_changes: true}
  - name: Redirects are ignored on new interfaces
    title: ICMP redirects are ignored on new interfaces
    why: "Forged ICMP redirects can divert traffic from the real router."
    if: "file_exists('/proc/sys/net/ipv4/conf/default/accept_redirects')"
    sysctl: {key: net.ipv4.conf.default.accept_redirects, value: 0, kept: false, persist_changes: true}
  - name: Redirects over IPv6 are ignored
    title: ICMPv6 redirects are ignored
    why: "Forged ICMP redirects can divert traffic from the real router."
    if: "file_exists('/proc/sys/net/ipv6/conf/all/accept_redirects')"
    sysctl: {key: net.ipv6.conf.all.accept_redirects, value: 0, kept: false, persist_changes: true}
  - name: Redirects over IPv6 are ignored on new interfaces
    title: ICMPv6 redirects are ignored on new interfaces
    why: "Forged ICMP redirects can divert traffic from the real router."
    if: "file_exists('/proc/sys/net/ipv6/conf/default/accept_redirects')"
    sysctl: {key: net.ipv6.conf.default.accept_redirects, value: 0, kept: false, persist_changes: true}
  - name: Redirects of known routers are ignored
    title: Secure ICMP redirects are ignored
    why: "Forged ICMP redirects can divert traffic from the real router."
    if: "file_exists('/proc/sys/net/ipv4/conf/all/secure_redirects')"
    sysctl: {key: net.ipv4.conf.all.secure_redirects, value: 0, kept: false, persist_changes: true}
  - name: No redirects are sent
    title: ICMP redirects are not sent
    why: "Only routers need to send ICMP redirects. A compromised server can use them to divert traffic."
    if: "not grep_file('1', '/proc/sys/net/ipv4/ip_forward')"
    sysctl: {key: net.ipv4.conf.all.send_redirects, value: 0, kept: false, persist_changes: true}
  - name: Senders choose no routes
    title: Source routing is disabled
    why: "Source routing lets a sender bypass address-based firewalls."
    if: "file_exists('/proc/sys/net/ipv4/conf/all/accept_source_route')"
    sysctl: {key: net.ipv4.conf.all.accept_source_route, value: 0, kept: false, persist_changes: true}
  - name: Senders choose no routes on new interfaces
    title: Source routing is disabled on new interfaces
    why: "Source routing lets a sender bypass address-based firewalls."
    if: "file_exists('/proc/sys/net/ipv4/conf/default/accept_source_route')"
    sysctl: {key: net.ipv4.conf.default.accept_source_route, value: 0, kept: false, persist_changes: true}
  - name: Senders choose no routes over IPv6
    title: IPv6 source routing is disabled
    why: "Source routing lets a sender bypass address-based firewalls."
    if: "file_exists('/proc/sys/net/ipv6/conf/all/accept_source_route')"
    sysctl: {key: net.ipv6.conf.all.accept_source_route, value: 0, kept: false, persist_changes: true}
  - name: Pings to everybody are not answered
    title: Broadcast pings are ignored
    why: "One spoofed broadcast ping can make a whole network flood the victim."
    if: "file_exists('/proc/sys/net/ipv4/icmp_echo_ignore_broadcasts')"
    sysctl: {key: net.ipv4.icmp_echo_ignore_broadcasts, value: 1, kept: false, persist_changes: true}
  - name: Broken error messages are not logged
    title: Bogus ICMP errors are ignored
    why: "Logging bogus ICMP errors can fill the disk."
    if: "file_exists('/proc/sys/net/ipv4/icmp_ignore_bogus_error_responses')"
    sysctl: {key: net.ipv4.icmp_ignore_bogus_error_responses, value: 1, kept: false, persist_changes: true}
  - name: Packets come from where they say
    title: Reverse path filtering is enabled
    why: "Reverse path filtering drops packets with spoofed source addresses. Use 2 (loose mode) on multihomed hosts."
    if: "file_exists('/proc/sys/net/ipv4/conf/all/rp_filter')"
    sysctl: {key: net.ipv4.conf.all.rp_filter, value: 1, also_accept: [2], kept: false, persist_changes: true}
  - name: Impossible addresses are logged
    title: Martian packets are logged
    why: "Martian packets are an early sign of a routing error or spoofing."
    if: "file_exists('/proc/sys/net/ipv4/conf/all/log_martians')"
    sysctl: {key: net.ipv4.conf.all.log_martians, value: 1, kept: false, persist_changes: true}
  - name: Half-open connections do not fill the queue
    title: TCP SYN cookies are enabled
    why: "Without SYN cookies, a few thousand spoofed packets per second block new connections."
    if: "file_exists('/proc/sys/net/ipv4/tcp_syncookies')"
    sysctl: {key: net.ipv4.tcp_syncookies, value: 1, kept: false, persist_changes: true}
