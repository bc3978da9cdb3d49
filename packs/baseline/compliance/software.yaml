summary: No cleartext or unnecessary services.
if: "{{parameters.look}} and system_get_os() == 'linux'"
mode: audit
# No file change announces this drift.
interval: 2m
rules:
  - name: No telnet server
    title: Telnet server is not installed
    why: "Telnet sends passwords and sessions in cleartext. Use SSH instead."
    package: {packages: [telnetd, inetutils-telnetd, telnetd-ssl, telnet-server], installed: false}
  - name: No rsh server
    title: rsh server is not installed
    why: "The rsh server trusts names that anyone can spoof."
    package: {packages: [rsh-server, rsh-redone-server], installed: false}
  - name: No rsh client
    title: rsh client is not installed
    why: "The rsh client sends passwords in cleartext."
    package: {packages: [rsh-client, rsh-redone-client, rsh], installed: false}
  - name: No NIS
    title: NIS is not installed
    why: "NIS exposes all password hashes to any client."
    package: {packages: [nis, ypserv, ypbind, ypbind-mt], installed: false}
  - name: No talk server
    title: talk server is not installed
    why: "The talk service is obsolete and accepts messages from anyone."
    package: {packages: [talkd, inetutils-talkd, talk-server], installed: false}
  - name: No TFTP server
    title: TFTP server is not installed
    why: "TFTP serves files without authentication."
    package: {packages: [tftpd, tftpd-hpa, tftp-server, atftpd], installed: false}
  - name: No starter of old services
    title: inetd is not installed
    why: "Services started by inetd are often unmaintained."
    package: {packages: [xinetd, openbsd-inetd, inetutils-inetd, rlinetd], installed: false}
  - name: No windows on a server
    title: X server is not installed
    why: "The X server is a large privileged program that servers do not need."
    package: {packages: [xserver-xorg-core, xorg-x11-server-Xorg], installed: false}
  - name: No search for neighbours
    title: Avahi is disabled
    why: "Avahi advertises local services and accepts traffic from the whole network."
    service: {service: avahi-daemon, running: false, enabled: false}
  - name: No print server
    title: CUPS is disabled
    why: "CUPS listens on the network and has had remotely exploitable vulnerabilities."
    service: {service: cups, running: false, enabled: false}
  - name: The clock is kept
    title: Time synchronisation is enabled
    why: "Certificates, one-time codes and log ordering depend on time synchronisation."
    if: "{{collector.hypervisor.container}} == 'none'"
    service: {running: true, enabled: true}
    environments:
      - {name: chrony of Debian, if: "has_package('chrony') and file_exists('/etc/debian_version')", parameters: {service: chrony}}
      - {name: chrony, if: "has_package('chrony')", parameters: {service: chronyd}}
      - {name: ntpsec, if: "has_package('ntpsec')", parameters: {service: ntpsec}}
      - {name: systemd, parameters: {service: systemd-timesyncd}}
