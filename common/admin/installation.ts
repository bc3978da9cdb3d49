/** How the server runs. The launcher, the systemd unit, the image or `compose.yaml` declares it. */
export const INSTALLATIONS = ['checkout', 'package', 'systemd', 'container', 'compose'] as const;

export type Installation = (typeof INSTALLATIONS)[number];

export const DEFAULT_INSTALLATION: Installation = 'package';

/** What the dashboard needs to name the right command. */
export interface InstallationFacts {
  readonly kind: Installation;
  /** The URL in links and install commands works only on the server host. */
  readonly hasLoopbackUrl: boolean;
}

export const SERVER_SERVICE = 'opsbro-server';
export const SERVICE_ENVIRONMENT_FILE = '/etc/opsbro/server.env';

const CLI_PREFIXES: Readonly<Record<Installation, string>> = {
  checkout: 'npx ',
  package: '',
  systemd: 'sudo ',
  container: 'docker exec CONTAINER ',
  compose: 'docker compose exec opsbro ',
};

/** @param command such as `opsbro server status` @returns it as typed on the running server's host */
export function hostCommand(installation: Installation, command: string): string {
  return `${CLI_PREFIXES[installation]}${command}`;
}

/** An instruction, and the text to copy for it. */
export interface Advice {
  readonly text: string;
  readonly code: string;
}

const RESTART_SERVICE = `sudo systemctl restart ${SERVER_SERVICE}`;
const RESTART_LAUNCHER = 'Stop the server and start it with --host, keeping its other options:';

/** How to let other hosts reach a server that accepts only local connections. */
export const REMOTE_ACCESS_ADVICE: Readonly<Record<Installation, Advice>> = {
  checkout: { text: RESTART_LAUNCHER, code: 'npm start -- --host 0.0.0.0' },
  package: { text: RESTART_LAUNCHER, code: 'opsbro start --host 0.0.0.0' },
  systemd: {
    text: `Add this line to ${SERVICE_ENVIRONMENT_FILE}, then run "${RESTART_SERVICE}":`,
    code: 'OPSBRO_HOST=0.0.0.0',
  },
  container: {
    text: 'Recreate the container with its port published and these variables, replacing NAME with the name or address of its host:',
    code: 'OPSBRO_HOST=0.0.0.0\nOPSBRO_NAMES=NAME',
  },
  compose: {
    text: 'Add these lines to .env beside compose.yaml, replacing NAME with the name or address of the Docker host, then run "docker compose up --detach":',
    code: 'OPSBRO_ADDRESS=0.0.0.0\nOPSBRO_NAMES=NAME',
  },
};

/** How to restore a backup, which needs a stopped server. */
export const RESTORE_ADVICE: Readonly<Record<Installation, Advice>> = {
  checkout: { text: 'Stop the server, then run', code: 'npx opsbro server restore FILE' },
  package: { text: 'Stop the server, then run', code: 'opsbro server restore FILE' },
  systemd: {
    text: `Run "sudo systemctl stop ${SERVER_SERVICE}", then`,
    code: 'sudo opsbro server restore FILE',
  },
  container: {
    text: 'Stop the container, then run',
    code: 'docker run --rm --volumes-from CONTAINER opsbro server restore FILE',
  },
  compose: {
    text: 'Run "docker compose down", then',
    code: 'docker compose run --rm opsbro server restore FILE',
  },
};

/**
 * @param setting such as `OPSBRO_NAMES=<name>`; for Compose, one that `compose.yaml` reads
 * @returns a clause that says how to apply it
 */
export function settingAdvice(installation: Installation, setting: string): string {
  const clauses: Readonly<Record<Installation, string>> = {
    checkout: `restart the server with "${setting} npm start"`,
    package: `restart the server with "${setting} opsbro start"`,
    systemd: `set ${setting} in ${SERVICE_ENVIRONMENT_FILE} and run "${RESTART_SERVICE}"`,
    container: `recreate the container with ${setting}`,
    compose: `set ${setting} in .env and run "docker compose up --detach"`,
  };
  return clauses[installation];
}

/** Where the listen address or port is set. */
export function listenSetting(installation: Installation, option: 'host' | 'port'): string {
  if (installation === 'checkout' || installation === 'package') return `--${option}`;
  const variable = `OPSBRO_${option.toUpperCase()}`;
  return installation === 'systemd' ? `${variable} in ${SERVICE_ENVIRONMENT_FILE}` : variable;
}
