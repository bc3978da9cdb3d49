import type { InstallSource } from './install-command';

/** The current agent archive, under a name that survives upgrades of the server. */
export const CURRENT_ARCHIVE_PATH = '/agent/current.tar.gz';

/**
 * A Compose file for an agent that monitors its Docker host. There is no public image, and an inline
 * build would need buildx, so the official Node.js image downloads the agent into its volume. That
 * happens once and then only on request, because the server must not deploy code by itself.
 */
export function composeFile({ origin, spkiPin, joinString }: InstallSource): string {
  return `services:
  agent:
    image: node:26-bookworm-slim
    entrypoint:
      - sh
      - -ec
      - |
        cd /var/lib/opsbro || { echo 'Add the volume "agent:/var/lib/opsbro".' >&2; exit 78; }
        if [ ! -d program ] || [ "$$1" = download ]; then
          rm -rf download; mkdir download
          node -e "${downloadScript(origin, spkiPin)}" |
            tar -xz --no-same-owner -C download
          ln -s container.sh download/opsbro
          sync -f download; rm -rf program; mv download program
        fi
        [ "$$1" = download ] || exec opsbro "$$@"
      - opsbro
    command: agent start
    restart: unless-stopped
    environment:
      OPSBRO_JOIN: "${joinString}"
      OPSBRO_HOST_ROOT: /host
      PATH: /var/lib/opsbro/program:/usr/local/bin:/usr/bin:/bin
    volumes:
      - /:/host:ro
      - agent:/var/lib/opsbro
    pid: host
    network_mode: host
    uts: host
    ipc: host
    cgroup: host
    read_only: true
    cap_drop: [ALL]
    cap_add: [SYS_CHROOT, SYS_PTRACE, DAC_OVERRIDE, NET_RAW]
    security_opt: ["no-new-privileges:true", "apparmor:unconfined", "label:disable"]

volumes:
  agent:
`;
}

/** The image has neither curl nor wget. A pinned key replaces the certificate's verification. */
function downloadScript(origin: string, spkiPin: string | null): string {
  const options = spkiPin === null ? '' : ' { rejectUnauthorized: false },';
  const pin = [
    "const key = r.socket.getPeerX509Certificate().publicKey.export({ type: 'spki', format: 'der' });",
    `if (crypto.hash('sha256', key, 'base64') !== '${spkiPin}')`,
    "  fail('the server key differs from the pinned key');",
  ];
  return [
    "const fail = (why) => { console.error('Cannot download the agent:', why); process.exit(1) };",
    `${origin.slice(0, origin.indexOf(':'))}.get('${origin}${CURRENT_ARCHIVE_PATH}',${options} (r) => {`,
    ...(spkiPin === null ? [] : pin).map((line) => `  ${line}`),
    "  if (r.statusCode !== 200) fail('HTTP ' + r.statusCode);",
    '  r.pipe(process.stdout);',
    "}).on('error', (error) => fail(error.message || error.code))",
  ].join('\n            ');
}
