import { RUNTIME_DIRECTORY } from '@/agent/platform/privileged-program';
import { systemdWord } from '@/common/node/systemd-service';
import { SERVICE_SUMMARY, type ServiceDefinition } from './service-definition';

/** Starts every generated unit, in all releases. */
export const UNIT_HEADER = '# Written by "opsbro agent service-install"';

/** To read files and processes, connect to the Unix sockets of other users, and ping. */
const MONITORING = ['CAP_DAC_READ_SEARCH', 'CAP_SYS_PTRACE', 'CAP_DAC_OVERRIDE', 'CAP_NET_RAW'];
/** A new file gets the owner, the mode and the attributes of the old one. */
const WRITING = ['CAP_CHOWN', 'CAP_FOWNER', 'CAP_FSETID', 'CAP_SETFCAP'];
/**
 * Kernel settings in /proc. `ProtectKernelTunables` and `ProtectControlGroups` would mount a new
 * /proc, without the files that a container's manager replaces, such as the boot ID.
 */
const TUNABLES = [
  'sys',
  'sysrq-trigger',
  'acpi',
  'asound',
  'bus',
  'fs',
  'irq',
  'latency_stats',
  'mtrr',
  'scsi',
];

/**
 * A systemd unit; see systemd.service(5) and systemd.exec(5). The agent reads everything, and
 * writes its own directory and allowlisted paths. Options that would distort monitoring are
 * omitted: `PrivateTmp` and `PrivateDevices` hide mounts and devices, `ProtectKernelModules` hides
 * installed kernels (the capabilities and the system call filter already deny loading modules),
 * `ProtectHostname` freezes the host name, and `PrivateNetwork`, `PrivateUsers` and `ProtectProc`
 * hide the host. `MemoryDenyWriteExecute` crashes Node.js.
 */
export function systemdUnit(definition: ServiceDefinition): string {
  const { words, environment } = definition;
  return `${UNIT_HEADER}. Override settings with "systemctl edit".
[Unit]
Description=${SERVICE_SUMMARY}
After=network.target ${mountUnits(definition.dataDirectory).join(' ')}
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=${words.map(systemdWord).join(' ')}
ExecReload=/bin/kill -HUP $MAINPID
${environmentLines(environment)}UnsetEnvironment=NODE_PATH NODE_REPL_EXTERNAL_MODULE
WorkingDirectory=/
UMask=0077
Restart=always
RestartSec=2
# Exit code 78 means invalid configuration, which a restart cannot fix.
RestartPreventExitStatus=78
KillMode=mixed
# On an overloaded host, an orderly stop can take this long. A kill would be reported as a crash.
TimeoutStopSec=30
# Room for the heap limit, Node.js itself and plugins.
MemoryMax=768M
TasksMax=128
OOMPolicy=continue

${confinementLines(definition)}
[Install]
WantedBy=multi-user.target
`;
}

/**
 * These restrictions also apply to child processes, such as dpkg and package scripts. Even a mount
 * namespace would break them, because its mounts are invisible to the host.
 */
function confinementLines({ confinement, dataDirectory }: ServiceDefinition): string {
  if (confinement.is === 'free') {
    return `# No sandbox: rules or modules may run programs, which requires full root privileges.
`;
  }
  const writes = confinement.is === 'writes';
  const about = writes ? 'its own directory and allowlisted paths' : 'its own directory';
  // A missing directory must not prevent the agent from starting.
  const folders = writes ? confinement.folders.map((folder) => `-${folder}`) : [];
  // For the same path, read-only would take precedence.
  const writesHome = folders.some((folder) => /^-\/(?:home|root|run(?:\/user)?)\/?$/.test(folder));
  return `# The agent can read all files. Besides temporary files, it writes only to ${about}.
CapabilityBoundingSet=${[...MONITORING, ...(writes ? WRITING : [])].join(' ')}
AmbientCapabilities=
NoNewPrivileges=yes
ProtectSystem=strict
ReadWritePaths=${[dataDirectory, ...folders].map(systemdWord).join(' ')}
ReadWritePaths=-/tmp -/var/tmp
ProtectHome=${writesHome ? 'no' : 'read-only'}
RuntimeDirectory=${RUNTIME_DIRECTORY}
RuntimeDirectoryMode=0700
ReadOnlyPaths=-/sys ${TUNABLES.map((name) => `-/proc/${name}`).join(' ')}
InaccessiblePaths=-/proc/kallsyms -/proc/kcore
ProtectClock=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=${writes ? 'no' : 'yes'}
LockPersonality=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
`;
}

/**
 * The mount units that could hold a directory; see systemd-escape(1). `RequiresMountsFor` would
 * stop the agent when the disk fails, and would not start it once the disk is mounted again.
 */
function mountUnits(directory: string): string[] {
  const escaped = (name: string) =>
    Buffer.from(name)
      .toString('latin1')
      .replace(/[^\w:.]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
  const names = directory
    .split('/')
    .filter((name) => name !== '')
    .map(escaped);
  return names.map(
    (_, at) =>
      `${names
        .slice(0, at + 1)
        .join('-')
        .replace(/^\./, '\\x2e')}.mount`,
  );
}

function environmentLines(environment: Readonly<Record<string, string>>): string {
  return Object.entries(environment)
    .map(([name, value]) => `Environment=${systemdWord(`${name}=${value}`)}\n`)
    .join('');
}
