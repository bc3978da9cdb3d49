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
