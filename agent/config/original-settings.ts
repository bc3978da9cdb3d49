import { ConfigError } from './config-error';
import { valueAt } from './setting-tree';
import type { SettingsSource } from './settings-source';

interface Renamed {
  /** The current name. */
  readonly key: string;
  /** @returns `undefined` if the value only repeats the original's default */
  readonly convert?: (value: unknown) => unknown;
}

const isTrue = (value: unknown): boolean => String(value).toLowerCase() === 'true';

/** Settings of the original OpsBro that have an equivalent, and aliases. */
export const RENAMED_SETTINGS: ReadonlyMap<string, Renamed> = new Map<string, Renamed>([
  ['display_name', { key: 'name', convert: (value) => (value === '' ? undefined : value) }],
  ['serverRequests', { key: 'answers' }],
  ['node-zone', { key: 'zone' }],
  ['seeds', { key: 'gossip.seeds' }],
  ['data', { key: 'dataDirectory' }],
  ['service_discovery_topic_enabled', { key: 'gossip.enabled' }],
  [
    'proxy-node',
    {
      key: 'gossip.relay',
      convert: (value) =>
        isTrue(value) ? 'always' : /^false$/i.test(String(value)) ? 'auto' : value,
    },
  ],
  [
    'port',
    {
      key: 'gossip.listen',
      convert: (value) => (String(value) === '6768' ? undefined : `0.0.0.0:${value}`),
    },
  ],
  [
    'log_level',
    { key: 'logLevel', convert: (value) => String(value).toLowerCase().replace('warning', 'warn') },
  ],
]);

const TOPIC_ADVICE = 'disable single collectors or pack files with "enabled: false"';
const KEY_ADVICE = 'use "opsbro zone key master"';

/** Settings without an equivalent: the values that need none, and advice for all others. */
const RETIRED_SETTINGS = new Map<string, readonly [accepted: RegExp, advice: string]>([
  ['bootstrap', [/^(?:true|false)$/i, 'remove it; an agent never waits for its seeds']],
  ['process_name', [/^opsbro$/, 'remove it']],
  ['master_key_priv', [/^$/, KEY_ADVICE]],
  ['master_key_pub', [/^$/, KEY_ADVICE]],
  [
    'libexec',
    [/^\/var\/lib\/opsbro\/libexec\/?$/, 'name plugins by their absolute path in checks'],
  ],
  ['lock', [/^\/var\/run\/opsbro\.lock$/, 'the socket in the data directory is the lock']],
  ['socket', [/^\/var\/lib\/opsbro\/opsbro\.sock$/, 'the socket is in the data directory']],
  ['log', [/^\/var\/log\/opsbro\/?$/, 'logs are in the data directory']],
  ...[
    'automatic_detection',
    'monitoring',
    'metrology',
    'configuration_automation',
    'system_compliance',
  ].map((topic) => [`${topic}_topic_enabled`, [/^true$/i, TOPIC_ADVICE]] as const),
]);

/**
 * Translates the setting names of the original's `agent.yml` and `local.json`.
 * @throws {ConfigError} for a setting that is given under both names or has no equivalent
 */
export function withCurrentNames(source: SettingsSource): SettingsSource {
  const { values, placeOf } = source;
  if (typeof values !== 'object' || values === null || Array.isArray(values)) return source;
  const entries = Object.entries(values).filter((entry) => !isRetired(entry, placeOf));
  const current = Object.fromEntries(entries.filter(([name]) => !RENAMED_SETTINGS.has(name)));
  const originalNames = new Map<string, string>();
  for (const [name, value] of entries) {
    const { key = '', convert = (same: unknown) => same } = RENAMED_SETTINGS.get(name) ?? {};
    if (key === '' || convert(value) === undefined) continue;
    if (valueAt(values, key.split('.')) !== undefined) {
      throw new ConfigError(
        `${placeOf([name])}: ${name} and ${key} are the same setting; remove one.`,
      );
    }
    setAt(current, key, convert(value));
    originalNames.set(key, name);
  }
  return {
    values: current,
    placeOf(path) {
      const original = originalNames.get(path.join('.'));
      return placeOf(original === undefined ? path : [original]);
    },
  };
}

function isRetired([name, value]: [string, unknown], placeOf: SettingsSource['placeOf']): boolean {
  const [accepted, advice] = RETIRED_SETTINGS.get(name) ?? [];
  if (accepted === undefined) return false;
  if (accepted.test(String(value ?? ''))) return true;
  throw new ConfigError(`${placeOf([name])}: ${name} is not supported with this value; ${advice}.`);
}

function setAt(settings: Record<string, unknown>, key: string, value: unknown): void {
  const [head = '', inner] = key.split('.');
  settings[head] = inner === undefined ? value : { ...Object(settings[head]), [inner]: value };
}
