import { z } from 'zod';
import { describeChannel } from '@/common/alerting/channels/channel-settings';
import { formatDuration } from '@/common/base/duration';
import { type AgentConfig, settings } from './config';
import { type ConfigInputs, configLayers, loadConfig, type SettingOrigin } from './load-config';
import { valueAt } from './setting-tree';

/** A setting's effective value. */
export interface EffectiveSetting {
  /** `name`, `outbox.maxAge`, `collectors.diskusage.interval` */
  readonly parameter: string;
  /** In configuration syntax; null if unset and without a default. */
  readonly value: unknown;
  readonly source: SettingOrigin | 'default' | 'socket';
  /** `/etc/opsbro/agent.yaml line 3`, `the variable OPSBRO_NAME`, `the flag --name`; empty for a default. */
  readonly place: string;
  readonly help: string;
}

/**
 * Each setting's effective value and source. Per-collector settings appear only if set.
 * @throws {ConfigError} as `loadConfig`
 */
export function effectiveSettings(inputs: ConfigInputs): EffectiveSetting[] {
  const { layers } = configLayers(inputs);
  const config = loadConfig(inputs);
  const collectors = Object.keys(config.collectors).sort();
  const settings = settingHelps().flatMap(({ key, help }) =>
    keysOf(key, collectors).map((parameter) => ({ parameter, help })),
  );
  return settings.flatMap(({ parameter, help }): EffectiveSetting[] => {
    const path = parameter.split('.');
    const layer = layers.find(({ values }) => valueAt(values, path) !== undefined);
    if (layer !== undefined) {
      const value = shownValue(config, parameter) ?? valueAt(layer.values, path);
      return [{ parameter, value, source: layer.origin, place: layer.placeOf(path), help }];
    }
    if (path[0] === 'collectors') return [];
    const value = defaultText(config, parameter);
    return [{ parameter, value, source: 'default', place: '', help }];
  });
}

function keysOf(key: string, collectors: readonly string[]): string[] {
  return key.includes('<name>') ? collectors.map((name) => key.replace('<name>', name)) : [key];
}

/** For settings with secrets, shows only the destination or that a value is set. */
function shownValue({ alerts }: AgentConfig, parameter: string): unknown {
  if (/^slack\.\w+Token$/.test(parameter)) return '(secret)';
  if (parameter !== 'alerts.channels') return undefined;
  const places = Object.entries(alerts.channels).map(([name, settings]) => {
    return `${name}: ${describeChannel(settings)}`;
  });
  return places.join('; ');
}

const FIXED_DEFAULTS: Readonly<Record<string, string | boolean | null>> = {
  'alerts.channels': null,
  'dns.enabled': false,
  'dns.ports': null,
  'dns.ttl': '5s',
  'nagios.interval': '30s',
  'raft.enabled': false,
};

/** The default in configuration syntax. */
function defaultText(config: AgentConfig, parameter: string): unknown {
  if (parameter === 'packs') return config.packsDirectory;
  if (parameter === 'outbox.maxBytes') return `${config.outbox.bytes / 2 ** 20}MiB`;
  if (parameter === 'store.maxBytes') return `${config.store.bytes / 2 ** 20}MiB`;
  if (parameter === 'outbox.maxAge') return formatDuration(config.outbox.ageMs).replaceAll(' ', '');
  if (parameter === 'alerts.after')
    return formatDuration(config.alerts.afterMs).replace(' min', 'm').replaceAll(' ', '');
  if (Object.hasOwn(FIXED_DEFAULTS, parameter)) return FIXED_DEFAULTS[parameter];
  if (parameter === 'gossip.enabled') return config.gossip.isEnabled;
  if (parameter === 'gossip.detect') return config.gossip.isDetecting;
  if (parameter === 'gossip.forgetAfter') {
    return formatDuration(config.gossip.forgetAfterMs).replaceAll(' ', '');
  }
  const value = valueAt(config, parameter.split('.'));
  return value === undefined || value === '' || (Array.isArray(value) && value.length === 0)
    ? null
    : value;
}

interface SettingHelp {
  /** `name`, `outbox.maxAge`, `collectors.<name>.interval` */
  readonly key: string;
  readonly help: string;
}

/** All leaf settings. */
export function settingHelps(): readonly SettingHelp[] {
  return helpsIn(settings, '');
}

function helpsIn(schema: z.ZodType, key: string): SettingHelp[] {
  const inner = schema instanceof z.ZodOptional ? (schema.unwrap() as z.ZodType) : schema;
  if (inner instanceof z.ZodObject) {
    return Object.entries(inner.shape).flatMap(([name, each]) =>
      helpsIn(each as z.ZodType, key === '' ? name : `${key}.${name}`),
    );
  }
  if (inner instanceof z.ZodRecord) return helpsIn(inner.valueType as z.ZodType, `${key}.<name>`);
  return [{ key, help: schema.description ?? '' }];
}
