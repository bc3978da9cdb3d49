import { isAbsolute } from 'node:path';
import { z } from 'zod';
import { parseUrl } from '@/common/base/parse-url';
import { BUILD_KEY } from '@/common/fleet/agent-build';
import { listenAddress, port } from './http-settings';
import { duration, oneOf, setting, text, yesOrNo } from './setting-schemas';

const LIST_MAX = 256;

/** A YAML list, or a single item. */
function listOf(expected: string, isValid: (item: string) => boolean) {
  return setting(`a list of at most ${LIST_MAX} ${expected}`, (value) => {
    const items: unknown[] = [value ?? []].flat();
    const isItem = (item: unknown): item is string => typeof item === 'string' && isValid(item);
    return items.length <= LIST_MAX && items.every(isItem) ? items : undefined;
  });
}

const absolutePath = setting('an absolute path', (value) =>
  typeof value === 'string' && isAbsolute(value) ? value : undefined,
);

const domain = setting('a domain name such as opsbro or fleet.internal', (value) => {
  const name = typeof value === 'string' ? value.toLowerCase().replace(/^\.|\.$/g, '') : '';
  return /^(?=.{1,100}$)[a-z0-9-]{1,63}(\.[a-z0-9-]{1,63})*$/.test(name) ? name : undefined;
});

const portsByName = z.record(z.string(), port);

const dns = z.strictObject({
  enabled: yesOrNo
    .optional()
    .describe("Serve DNS and Prometheus HTTP service discovery. Default: the zone's switch."),
  address: listenAddress.default('127.0.0.1').describe('Listen address. Default: 127.0.0.1.'),
  port: port.default(6766).describe('UDP and TCP port. Default: 6766.'),
  domain: domain.default('opsbro').describe('Domain. Default: opsbro.'),
  ttl: duration({ minMs: 0, maxMs: 86_400_000 })
    .default(5_000)
    .describe('TTL of records and negative answers. Default: 5s.'),
  ports: setting(
    'a mapping of role or group names to ports',
    (value) => portsByName.safeParse(value).data,
  )
    .default({})
    .describe('Service port by role or group name, for SRV records and HTTP service discovery.'),
  ignoreChecks: yesOrNo
    .default(false)
    .describe('Include nodes with critical checks in group and zone answers.'),
});

const websocket = z.strictObject({
  enabled: yesOrNo.default(false).describe('Stream member, group, check and key-value events.'),
  address: listenAddress
    .default('127.0.0.1')
    .describe('Listen address. Default: 127.0.0.1. Others require a certificate.'),
  port: port.default(6769).describe('Port. Default: 6769.'),
  origins: listOf(
    'origins such as https://status.example.org',
    (item) => parseUrl(item)?.origin === item,
  )
    .default([])
    .describe('Origins of web pages that may connect. Default: none.'),
  tokenFile: text('a path').default('').describe('File that contains the token. Required.'),
  certificateFile: text('a path').default('').describe('PEM certificate file. Enables TLS.'),
  keyFile: text('a path').default('').describe('PEM private key file.'),
});

const nagios = z.strictObject({
  enabled: yesOrNo.default(false).describe("Export the zone's hosts and check results."),
  tool: oneOf(['nagios', 'shinken'])
    .default('nagios')
    .describe('Either nagios, or shinken to use groups as host templates. Default: nagios.'),
  directory: absolutePath
    .default('/etc/nagios4/conf.d/opsbro')
    .describe('Directory for object files. Default: /etc/nagios4/conf.d/opsbro.'),
  commandFile: absolutePath
    .default('/var/lib/nagios4/rw/nagios.cmd')
    .describe('External command file. Default: /var/lib/nagios4/rw/nagios.cmd.'),
  contactGroups: text('group names separated by commas')
    .default('')
    .describe('Contact groups for host outages. Default: admins, if Nagios defines it.'),
  reloadCommand: text('a command')
    .default('')
    .describe('Shell command to run after objects change. Default: submit RESTART_PROGRAM.'),
  interval: duration({ minMs: 1_000, maxMs: 3_600_000 })
    .default(30_000)
    .describe('Export interval. Default: 30s.'),
});

const exec = z.strictObject({
  allow: listOf(
    'commands such as "systemctl restart *" without quotes or shell syntax, or "**" for all',
    (item) => /^(?!\*$)(?!.*\*\*\s)[^\s'"|&;<>`$][^'"|&;<>`$]*$/.test(item),
  )
    .default([])
    .describe(
      'Commands that signed requests may run. * matches one argument, a final ** the rest.',
    ),
  masterKeyFile: text('a path')
    .default('')
    .describe('Zone master key, only for the /exec and /agent/propagate routes.'),
});

const upgrades = z.strictObject({
  keys: listOf('public keys from "opsbro builds keygen"', (item) => BUILD_KEY.test(item))
    .default([])
    .describe('Public keys whose signed builds may replace the agent.'),
});

const logs = z.strictObject({
  units: listOf('systemd units', (item) => /^[\w*][\w@.:*-]*$/.test(item))
    .default([])
    .describe('Journal units that may be read. * is a wildcard.'),
  files: listOf('absolute paths, with * only in the file name', (item) =>
    /^\/(?:[^*]*\/)?[^/]+$/.test(item),
  )
    .default([])
    .describe('Log files that may be read. * is a wildcard in the file name.'),
  containers: listOf('container names', (item) => /^[\w*][\w@.:*-]*$/.test(item))
    .default([])
    .describe('Containers whose logs may be read. * is a wildcard.'),
});

const plugins = z.strictObject({
  privileged: listOf('programs without arguments, or "*" for all', (item) =>
    /^(?:\*|[^\s*]+)$/.test(item),
  )
    .default([])
    .describe('Programs that run outside the systemd sandbox, as checks name them. * means all.'),
});

const updates = z.strictObject({
  allow: listOf('actions: install or reboot', (item) => ['install', 'reboot'].includes(item))
    .default([])
    .describe('What patch runs may do: install updates of installed packages, reboot, or both.'),
  refresh: yesOrNo
    .default(true)
    .describe('Refresh the package lists daily, if installing is allowed.'),
});

const raft = z.strictObject({
  enabled: yesOrNo
    .optional()
    .describe("Allow this node to take locks and to become a voter. Default: the zone's switch."),
});

const packSync = z.strictObject({
  enabled: yesOrNo.default(false).describe('Accept and forward packs signed by the master key.'),
  programs: yesOrNo.default(false).describe('Also accept code and checks that run programs.'),
  shareLocal: yesOrNo
    .default(false)
    .describe("Let the zone's members copy this node's local packs."),
  globalKey: setting('a public master key of 44 characters', (value) =>
    typeof value === 'string' && /^[A-Za-z0-9+/]{43}=$/.test(value) ? value : undefined,
  )
    .default('')
    .describe("Public key that signs global packs. Default: the zone's master key."),
});

const SECTIONS = { upgrades, dns, websocket, nagios, exec, logs, plugins, updates, raft, packSync };

/** Sections of the optional modules. Only the configuration file sets them. */
export const moduleSettings = {
  upgrades: upgrades.optional().describe('Agent upgrades.'),
  dns: dns.optional().describe('DNS server.'),
  websocket: websocket.optional().describe('WebSocket event stream.'),
  nagios: nagios.optional().describe('Nagios and Shinken export.'),
  exec: exec.optional().describe('Remote execution.'),
  logs: logs.optional().describe('Logs that may be read on demand and by log alerts.'),
  plugins: plugins.optional().describe('Check plugins and metric programs.'),
  updates: updates.optional().describe('Patch runs.'),
  raft: raft.optional().describe('Leader election and locks.'),
  packSync: packSync.optional().describe('Pack distribution without a server.'),
};

export type ModuleConfig = {
  readonly [Name in keyof typeof SECTIONS]: z.output<(typeof SECTIONS)[Name]>;
};

/** @param layers highest precedence first */
export function resolveModules(
  layers: readonly { readonly [Name in keyof ModuleConfig]?: ModuleConfig[Name] | undefined }[],
): ModuleConfig {
  const sections = Object.entries(SECTIONS).map(([name, schema]) => {
    const given = layers.map((layer) => layer[name as keyof ModuleConfig]).find(Boolean);
    return [name, given ?? schema.parse({})];
  });
  return Object.fromEntries(sections) as ModuleConfig;
}
