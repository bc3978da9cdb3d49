import { resolve } from 'node:path';
import { z } from 'zod';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import type { LogLevel } from '@/common/base/log';
import { alertSettings, type ResolvedAlertSettings, resolveAlerts } from './alert-settings';
import { gossipSettings, type ResolvedGossipSettings, resolveGossip } from './gossip-settings';
import { httpSettings, type ResolvedHttpSettings, resolveHttp } from './http-settings';
import { type ModuleConfig, moduleSettings, resolveModules } from './module-settings';
import {
  duration,
  groups,
  nodeIds,
  oneOf,
  serverAddress,
  size,
  text,
  yesOrNo,
  zone,
} from './setting-schemas';
import { type ResolvedSlackSettings, resolveSlack, slackSettings } from './slack-settings';

const MEBIBYTE = 1_048_576;

const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const satisfies LogLevel[];

/**
 * Permitted server requests. `checks`: explain checks, detectors and roles, and run checks and
 * collectors; `all`: also user-written expressions.
 */
const ANSWERS = ['all', 'checks', 'none'] as const;

export type RemoteAccess = (typeof ANSWERS)[number];

const COLLECTOR_NAME = /^[a-z][a-z0-9_]{0,63}$/;

const collectorSetting = z.strictObject({
  enabled: yesOrNo.optional().describe('Enable the collector. Default: true.'),
  interval: duration({ minMs: 1_000, maxMs: DAY_MS })
    .optional()
    .describe('Interval. Overrides the server and the pack.'),
});

/** All settings from a file, the environment or flags. Each is optional. */
export const settings = z.strictObject({
  dataDirectory: text('a path')
    .optional()
    .describe('Directory for the key, outbox, logs and socket.'),
  createMissingKey: yesOrNo
    .optional()
    .describe(
      'Let the installed service start as a new node if its key is missing. Default: false.',
    ),
  server: serverAddress.optional().describe('Server URL. Default: the joined server.'),
  serverKey: text('a fingerprint')
    .optional()
    .describe('Additional trusted server key fingerprint.'),
  name: text('a name')
    .optional()
    .describe('Display name, unless set on the server. Default: the host name.'),
  groups: groups.optional().describe('Groups, in addition to assigned and detected ones.'),
  zone: zone.optional().describe("Zone. Overrides the server's assignment. Default: default."),
  gossip: gossipSettings.optional().describe('Cluster membership settings.'),
  alerts: alertSettings.optional().describe('Fallback alerting.'),
  slack: slackSettings.optional().describe('Slack bot.'),
  http: httpSettings.optional().describe('Read-only HTTP port for the agent page and metrics.'),
  logLevel: oneOf(LOG_LEVELS).optional().describe('Log level. Default: info.'),
  answers: oneOf(ANSWERS)
    .optional()
    .describe('Allowed server requests: all, checks (locally defined only) or none.'),
  packs: text('a path').optional().describe('Pack directory.'),
  collectors: z
    .record(z.string().regex(COLLECTOR_NAME), collectorSetting)
    .optional()
    .describe('Per-collector settings.'),
  outbox: z
    .strictObject({
      maxBytes: size({ minBytes: 1_000_000 })
        .optional()
        .describe('Maximum size of unsent reports. Default: 64MiB.'),
      maxAge: duration({ minMs: 60_000, maxMs: 365 * DAY_MS })
        .optional()
        .describe('Maximum age of unsent reports. Default: 7d.'),
    })
    .optional()
    .describe('Queue of unsent reports.'),
  store: z
    .strictObject({
      enabled: yesOrNo
        .optional()
        .describe('Store samples locally: raw for a day, hourly for a year.'),
      maxBytes: size({ minBytes: 16_000_000 })
        .optional()
        .describe('Maximum size of local samples; the oldest are dropped first. Default: 128MiB.'),
    })
    .optional()
    .describe('Local sample storage.'),
  kv: z
    .strictObject({
      writers: nodeIds
        .optional()
        .describe('Node IDs whose writes are accepted. Default: all members.'),
    })
    .optional()
    .describe('The key-value store of the zone.'),
  ...moduleSettings,
});

export type Settings = z.infer<typeof settings>;

/** The agent's configuration: read once, passed down and immutable. */
export interface AgentConfig extends ModuleConfig {
  readonly dataDirectory: string;
  readonly createMissingKey: boolean;
  /** `ws://…`, `wss://…`, or empty for a standalone agent. */
  readonly server: string;
  /** The fingerprint of a server key to trust besides the stored ones, or empty. */
  readonly serverKey: string;
  readonly name: string;
  /** In addition to server-assigned and detected groups. */
  readonly groups: readonly string[];
  /** Overrides the zone assigned by the server; empty if unset. */
  readonly zone: string;
  readonly gossip: ResolvedGossipSettings;
  readonly alerts: ResolvedAlertSettings;
  /** Null if the bot is disabled. */
  readonly slack: ResolvedSlackSettings | null;
  /** Null if the port is disabled. */
  readonly http: ResolvedHttpSettings | null;
  readonly logLevel: LogLevel;
  readonly answers: RemoteAccess;
  readonly packsDirectory: string;
  readonly collectors: Readonly<
    Record<
      string,
      { readonly enabled?: boolean | undefined; readonly intervalMs?: number | undefined }
    >
  >;
  readonly outbox: { readonly bytes: number; readonly ageMs: number };
  readonly store: { readonly enabled: boolean; readonly bytes: number };
  /** Other nodes whose key-value writes are accepted; empty accepts all. */
  readonly kv: { readonly writers: readonly string[] };
}

export interface ConfigDefaults {
  readonly dataDirectory: string;
  readonly packsDirectory: string;
}

/** The defaults. The server defaults to the one that the node joined. */
const DEFAULT_SETTINGS = {
  server: '',
  serverKey: '',
  name: '',
  groups: [],
  zone: '',
  gossip: {
    enabled: true,
    detect: false,
    profile: 'lan',
    relay: 'auto',
    forgetAfter: 72 * HOUR_MS,
  },
  logLevel: 'info',
  answers: 'all',
  outbox: { maxBytes: 64 * MEBIBYTE, maxAge: 7 * DAY_MS },
  store: { enabled: true, maxBytes: 128 * MEBIBYTE },
} as const satisfies Settings;

/** @param layers highest precedence first; the first that has a setting wins */
export function resolveConfig(layers: readonly Settings[], defaults: ConfigDefaults): AgentConfig {
  const first = <Value>(pick: (layer: Settings) => Value | undefined): Value | undefined =>
    layers.map(pick).find((value) => value !== undefined);
  return {
    dataDirectory: resolve(first(({ dataDirectory }) => dataDirectory) ?? defaults.dataDirectory),
    createMissingKey: first(({ createMissingKey }) => createMissingKey) === true,
    server: first(({ server }) => server) ?? DEFAULT_SETTINGS.server,
    serverKey: first(({ serverKey }) => serverKey) ?? DEFAULT_SETTINGS.serverKey,
    name: first(({ name }) => name) ?? DEFAULT_SETTINGS.name,
    groups: first(({ groups }) => groups) ?? DEFAULT_SETTINGS.groups,
    zone: first((layer) => layer.zone) ?? DEFAULT_SETTINGS.zone,
    gossip: resolveGossip([...layers.map(({ gossip }) => gossip), DEFAULT_SETTINGS.gossip]),
    alerts: resolveAlerts(layers.map(({ alerts }) => alerts)),
    slack: resolveSlack(layers.map(({ slack }) => slack)),
    http: resolveHttp(layers.map(({ http }) => http)),
    logLevel: first(({ logLevel }) => logLevel) ?? DEFAULT_SETTINGS.logLevel,
    answers: first(({ answers }) => answers) ?? DEFAULT_SETTINGS.answers,
    packsDirectory: resolve(first(({ packs }) => packs) ?? defaults.packsDirectory),
    collectors: mergeCollectors(layers),
    outbox: {
      bytes: first(({ outbox }) => outbox?.maxBytes) ?? DEFAULT_SETTINGS.outbox.maxBytes,
      ageMs: first(({ outbox }) => outbox?.maxAge) ?? DEFAULT_SETTINGS.outbox.maxAge,
    },
    store: resolveStore(layers),
    ...resolveModules(layers),
    kv: { writers: first(({ kv }) => kv?.writers) ?? [] },
  };
}

function resolveStore(layers: readonly Settings[]): AgentConfig['store'] {
  const { enabled, maxBytes } = DEFAULT_SETTINGS.store;
  const configured = layers.map(({ store }) => store ?? {});
  return {
    enabled: configured.find((store) => store.enabled !== undefined)?.enabled ?? enabled,
    bytes: configured.find((store) => store.maxBytes !== undefined)?.maxBytes ?? maxBytes,
  };
}

function mergeCollectors(layers: readonly Settings[]): AgentConfig['collectors'] {
  const merged = new Map<
    string,
    { enabled?: boolean | undefined; intervalMs?: number | undefined }
  >();
  for (const { collectors = {} } of [...layers].reverse()) {
    for (const [name, { enabled, interval }] of Object.entries(collectors)) {
      const known = merged.get(name) ?? {};
      merged.set(name, {
        enabled: enabled ?? known.enabled,
        intervalMs: interval ?? known.intervalMs,
      });
    }
  }
  return Object.fromEntries(merged);
}
