/** A list in one of the host owner's files. */
export interface PermissionList {
  readonly key: string;
  /** The option of `opsbro agent allow` that names single entries. */
  readonly option: string;
  readonly help: string;
  /** The entries that grant the whole permission. */
  readonly all: readonly string[];
}

/** Cannot be granted in full or by a box in "Add a node", because the server must not choose it. */
export const UPGRADE_KEYS = {
  key: 'upgrades.keys',
  option: 'upgradeKey',
  help: 'Public key whose signed builds may replace the agent.',
  all: [],
} as const satisfies PermissionList;

interface PermissionDefinition {
  readonly label: string;
  readonly hint: string;
  readonly file: 'config' | 'allowlist';
  readonly lists: readonly PermissionList[];
}

/**
 * What a host's owner can allow beyond monitoring. Each entry is a box in "Add a node", a flag of
 * the install command and an argument of `opsbro agent allow`. The server cannot grant any of them.
 */
export const HOST_PERMISSIONS = {
  logs: {
    label: 'Read logs',
    hint: 'The logs of every unit and container, and the system and web server logs in /var/log.',
    file: 'config',
    lists: [
      { key: 'logs.units', option: 'logUnit', help: 'Journal unit to read.', all: ['*'] },
      {
        key: 'logs.files',
        option: 'logFile',
        help: 'Log file to read.',
        all: ['*.log', 'syslog', 'messages', 'nginx/*.log', 'apache2/*.log', 'httpd/*_log'].map(
          (name) => `/var/log/${name}`,
        ),
      },
      {
        key: 'logs.containers',
        option: 'logContainer',
        help: 'Container whose log to read.',
        all: ['*'],
      },
    ],
  },
  commands: {
    label: 'Run commands',
    hint: 'Any command as root, for users with the exec permission.',
    file: 'config',
    lists: [
      {
        key: 'exec.allow',
        option: 'command',
        help: 'Command to run, such as "systemctl restart *".',
        all: ['**'],
      },
    ],
  },
  remediation: {
    label: 'Enforce rules',
    hint: 'Enforced rules may change any file, package or service. This equals root access.',
    file: 'allowlist',
    lists: [
      { key: 'enforce', option: 'ruleType', help: 'Rule type that may make changes.', all: ['*'] },
      {
        key: 'files',
        option: 'rulePath',
        help: 'File, or directory with a final /, that rules may change.',
        all: ['/'],
      },
      {
        key: 'exec',
        option: 'ruleCommand',
        help: 'Command prefix that rules may run.',
        all: ['*'],
      },
    ],
  },
  plugins: {
    label: 'Run privileged plugins',
    hint: "Check plugins installed on the host run outside the agent's sandbox, so sudo works.",
    file: 'config',
    lists: [
      {
        key: 'plugins.privileged',
        option: 'plugin',
        help: 'Program that runs outside the sandbox, as its check names it.',
        all: ['*'],
      },
    ],
  },
  updates: {
    label: 'Install updates',
    hint: "Patch runs may update installed packages from the host's repositories, and reboot it.",
    file: 'config',
    lists: [
      {
        key: 'updates.allow',
        option: 'updateAction',
        help: 'Action of patch runs: install or reboot.',
        all: ['install', 'reboot'],
      },
    ],
  },
} as const satisfies Record<string, PermissionDefinition>;

export type HostPermission = keyof typeof HOST_PERMISSIONS;

export const HOST_PERMISSION_NAMES = Object.keys(HOST_PERMISSIONS) as HostPermission[];
