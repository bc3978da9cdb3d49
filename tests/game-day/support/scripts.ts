import type { OPTIONAL_PACKAGES } from '../../hosts/support/debian-root';

type OptionalPackage = (typeof OPTIONAL_PACKAGES)[number];

const STARTS: Record<OptionalPackage, string> = {
  'mariadb-server': 'systemctl start mariadb',
  caddy: "sed -i 's/^:80 /:8180 /' /etc/caddy/Caddyfile; systemctl start caddy",
  apache2: `sed -i 's/\\b80\\b/8280/' /etc/apache2/ports.conf /etc/apache2/sites-available/000-default.conf
    systemctl start apache2`,
  supervisor: 'systemctl start supervisor; until supervisorctl pid; do sleep 1; done',
  'libpam-systemd': 'systemctl start dbus systemd-logind',
};

/** Installs and starts a server, once. nginx has port 80, so Caddy gets 8180 and Apache 8280. */
export function install(name: OptionalPackage): string {
  return `if ! dpkg -s ${name} >/dev/null 2>&1; then
    printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /var/cache/optional/${name}/*.deb </dev/null
    rm /usr/sbin/policy-rc.d
    ${STARTS[name]}
  fi`;
}

/** Writes a unit file. */
export function unit(name: string, ...lines: string[]): string {
  return `cat >/etc/systemd/system/${name} <<'END'\n${lines.join('\n')}\nEND\nsystemctl daemon-reload`;
}

/** Installs, enables and starts a long-lived service. */
export function service(name: string, command = 'sleep infinity', ...settings: string[]): string {
  const lines = [
    '[Service]',
    `ExecStart=${command}`,
    ...settings,
    '[Install]',
    'WantedBy=multi-user.target',
  ];
  return `${unit(`${name}.service`, ...lines)}\nsystemctl enable --now ${name}`;
}

/** Runs a command every second until `stopLoop`, outside any service. */
export function startLoop(name: string, command: string): string {
  return `touch /run/${name}.loop
    (while [ -e /run/${name}.loop ]; do ${command} || :; sleep 1; done) >/dev/null 2>&1 &`;
}

export function stopLoop(name: string): string {
  return `rm /run/${name}.loop`;
}

export function site(name: string, directives: string): string {
  return `echo 'server { ${directives} }' >/etc/nginx/conf.d/${name}.conf; systemctl reload nginx`;
}

/** Serves a self-signed certificate, which has expired if `days` is 0. */
export function tlsSite(name: string, port: number, days: number): string {
  const path = `/etc/ssl/${name}`;
  return `openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name}.example -keyout ${path}.key -out ${path}.csr
    openssl x509 -req -in ${path}.csr -key ${path}.key -days ${days} -out ${path}.pem
    ${site(name, `listen ${port} ssl; server_name ${name}.example; ssl_certificate ${path}.pem; ssl_certificate_key ${path}.key;`)}`;
}

/** Installs the check `local.NAME` on the host. */
export function localCheck(name: string, definition: object): string {
  return `mkdir -p /etc/opsbro/packs/local/checks; cd /etc/opsbro/packs/local
    echo '{name: local, version: 1.0.0, summary: Local checks}' >pack.yaml
    echo '${JSON.stringify(definition)}' >checks/${name}.yaml`;
}

function perlProgram(name: string, code: string): string {
  return `cat >/usr/local/bin/${name} <<'END'\n#!/usr/bin/perl\nuse IO::Socket;\n${code}\nEND\nchmod +x /usr/local/bin/${name}`;
}

/**
 * Installs an HTTP server as a service. While `/run/NAME.deadlock` exists, it accepts connections
 * and never responds; while `/run/NAME.hang` exists, it accepts none.
 */
export function backend(name: string, port: number, backlog = 128): string {
  const code = String.raw`$SIG{PIPE} = 'IGNORE';
    $server = IO::Socket::INET->new(LocalAddr => '127.0.0.1:${port}', Listen => ${backlog}, ReuseAddr => 1);
    while (my $client = $server->accept) {
      sleep 1 while -e '/run/${name}.hang';
      if (-e '/run/${name}.deadlock') { $held[$count++ % 100] = $client; next }
      $request = <$client>;
      while (<$client>) { last if /^\r?$/ }
      select undef, undef, undef, 0.5 if $request =~ /slow/;
      print $client "HTTP/1.0 200 OK\r\n\r\n";
    }`;
  return `${perlProgram(name, code)}\n${service(name, name)}`;
}

/** Proxies `/api` to a backend on the next port, and serves everything else itself. */
export function proxiedSite(name: string, port: number): string {
  const locations = `location /api { proxy_pass http://127.0.0.1:${port + 1}; } location / { return 200; }`;
  return `${backend(name, port + 1)}\n${site(name, `listen ${port}; access_log /var/log/nginx/${name}.log; ${locations}`)}`;
}

/**
 * Installs the host's name server, which knows no name. `/run/names.mode` makes it `silent`, or
 * gives another response code.
 */
export const NAME_SERVER = `${perlProgram(
  'names',
  `$server = IO::Socket::INET->new(LocalAddr => '127.0.0.1:53', Proto => 'udp');
    while ($server->recv($query, 512)) {
      $mode = open(MODE, '/run/names.mode') ? <MODE> : 3;
      next if $mode =~ /silent/;
      substr($query, 2, 2) = pack 'n', 0x8180 + $mode;
      $server->send($query);
    }`,
)}
${service('names', 'names')}
echo nameserver 127.0.0.1 >/etc/resolv.conf`;

/** Builds `/srv/NAME.deb`. `files` runs in the package's root. */
export function debPackage(name: string, postinst: string, files = ':'): string {
  return `cd $(mktemp -d); chmod 755 .; mkdir DEBIAN; ${files}
    printf 'Package: ${name}\\nVersion: 1\\nArchitecture: all\\nMaintainer: Tests\\nDescription: Test\\n' >DEBIAN/control
    printf '#!/bin/sh\\n${postinst}\\n' >DEBIAN/postinst; chmod 755 DEBIAN/postinst
    dpkg-deb --build . /srv/${name}.deb`;
}
