import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Environment } from '@/agent/platform/env';
import { SYSTEM_CONFIG_DIRECTORY, SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import { timeZoneWarnings } from '@/common/base/time-zone';
import { type AgentConfig, resolveConfig, type Settings } from './config';
import { settingsFromEnvironment } from './settings-from-environment';
import { settingsFromFile, validSettingsFromFile } from './settings-from-file';
import { type ConfigFlags, settingsFromFlags } from './settings-from-flags';
import { readSettings, type SettingsSource } from './settings-source';

export interface ConfigInputs {
  readonly environment: Environment;
  readonly flags: ConfigFlags;
  readonly currentDirectory: string;
  /** The directory of built-in packs. */
  readonly packsDirectory: string;
}

export { SYSTEM_DATA_DIRECTORY };

const SYSTEM_CONFIG_FILE = join(SYSTEM_CONFIG_DIRECTORY, 'agent.yaml');

/** The source of a setting. */
export type SettingOrigin = 'flag' | 'environment' | 'file';

/** The settings from one source. */
export interface SettingsLayer extends SettingsSource {
  readonly origin: SettingOrigin;
  readonly settings: Settings;
}

export interface ConfigLayers {
  /** Highest precedence first. */
  readonly layers: readonly SettingsLayer[];
  readonly dataDirectory: string;
  /** Ignored settings and files, and ambiguous time zones. */
  readonly warnings: readonly string[];
}

/**
 * Precedence: flags, environment, configuration file, `local.json`, defaults.
 * @throws {ConfigError} naming file and line, variable or flag, key and expected form.
 */
export function loadConfig(inputs: ConfigInputs): AgentConfig {
  const { layers, dataDirectory } = configLayers(inputs);
  const { packsDirectory } = inputs;
  const given = layers.map(({ settings }) => settings);
  return resolveConfig(given, { dataDirectory, packsDirectory });
}

/** @throws {ConfigError} as {@link loadConfig} */
export function configLayers(inputs: ConfigInputs): ConfigLayers {
  const { layers, dataDirectory, file } = layersAboveFile(inputs);
  const localJson = join(dirname(configCandidates(dataDirectory)[0] ?? ''), 'local.json');
  const files = [file ?? [], localJson !== file && existsSync(localJson) ? localJson : []].flat();
  const isNamed = (inputs.flags.config ?? inputs.environment.opsbro.CONFIG) !== undefined;
  const warnings: string[] = [];
  const fromFiles = files.map((path) => {
    // Release 1 did not look for agent.yml or local.json, so they can hold anything.
    const isStrict = path === file && (isNamed || path.endsWith('.yaml'));
    return layer('file', isStrict ? settingsFromFile(path) : validSettingsFromFile(path, warnings));
  });
  const routes = fromFiles.flatMap(({ settings }) => settings.alerts?.routes ?? []);
  const zoned = routes.flatMap(({ hours, rota, steps }) => [
    hours,
    rota,
    ...steps.map((step) => step.rota),
  ]);
  for (const warning of zoned.flatMap((one) => timeZoneWarnings(one?.timeZone)))
    warnings.push(`alerts.routes: ${warning}`);
  return { layers: [...layers, ...fromFiles], dataDirectory, warnings };
}

function layersAboveFile({ environment, flags, currentDirectory }: ConfigInputs) {
  const layers = [
    layer('flag', settingsFromFlags(flags)),
    layer('environment', settingsFromEnvironment(environment)),
  ];
  const named = layers.map(({ settings }) => settings.dataDirectory);
  const dataDirectory =
    named.find((path) => path !== undefined) ?? defaultDataDirectory(currentDirectory);
  const file = configFile(flags.config ?? environment.opsbro.CONFIG, dataDirectory);
  return { layers, dataDirectory, file };
}

function layer(origin: SettingOrigin, source: SettingsSource): SettingsLayer {
  return { origin, ...source, settings: readSettings(source) };
}

/** `./var/agent` in a checkout that has been started before, otherwise the system directory. */
export function defaultDataDirectory(currentDirectory: string): string {
  return isCheckout(currentDirectory) && existsSync(join(currentDirectory, 'var'))
    ? join(currentDirectory, 'var', 'agent')
    : SYSTEM_DATA_DIRECTORY;
}

/** Every host has a `/var`, so verify that the directory is a project checkout. */
function isCheckout(directory: string): boolean {
  try {
    const manifest: unknown = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
    return (manifest as { name?: unknown } | null)?.name === 'opsbro';
  } catch {
    return false;
  }
}

/** The configuration file that `loadConfig` reads, or would read if it were there. */
export function configFilePath(inputs: ConfigInputs): string {
  const { dataDirectory, file } = layersAboveFile(inputs);
  const [first = ''] = configCandidates(dataDirectory);
  return file ?? first;
}

function configFile(named: string | undefined, dataDirectory: string): string | undefined {
  if (named !== undefined) return resolve(named);
  return configCandidates(dataDirectory).find((path) => existsSync(path));
}

/** The first existing file is read. */
function configCandidates(dataDirectory: string): readonly string[] {
  const own = join(dataDirectory, 'agent.yaml');
  const paths = dataDirectory === SYSTEM_DATA_DIRECTORY ? [SYSTEM_CONFIG_FILE, own] : [own];
  return [...paths, ...paths.map((path) => path.replace(/yaml$/, 'yml'))];
}
