import { isMap, isScalar, LineCounter } from 'yaml';
import { messageOf } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import { ConfigError } from './config-error';
import { withCurrentNames } from './original-settings';
import { readSettings, type SettingsSource } from './settings-source';
import { readTextFile } from './text-file';

/** @throws {ConfigError} if the file is unreadable or invalid YAML */
export function settingsFromFile(path: string): SettingsSource {
  return withCurrentNames(parseFile(path, readConfigFile(path)));
}

/** Settings whose defaults allow more than the file may intend. */
const RESTRICTION = /(?:^|[{,])\s*["']?(?:answers|serverRequests|gossip|kv)["']?\s*:/m;

/**
 * Reads the valid top-level settings of a file, and warns about the rest.
 * @throws {ConfigError} if ignoring an error would drop a restriction
 */
export function validSettingsFromFile(path: string, warnings: string[]): SettingsSource {
  const attempt = <Value>(ignored: string, text: string, read: () => Value): Value | undefined => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof ConfigError) || RESTRICTION.test(text)) throw error;
      warnings.push(`Ignoring ${ignored}. ${error.message}`);
      return undefined;
    }
  };
  const text = attempt('a file', '', () => readConfigFile(path)) ?? '{}';
  const { values, placeOf } = attempt('a file', text, () => parseFile(path, text)) ?? {
    values: {},
    placeOf: () => path,
  };
  const isValid = (ignored: string, candidate: unknown): boolean =>
    attempt(ignored, `${ignored}:`, () =>
      readSettings(withCurrentNames({ values: candidate, placeOf })),
    ) !== undefined;
  const isMapping = typeof values === 'object' && !Array.isArray(values);
  if (!isMapping) warnings.push(`Ignoring a file. ${path}: expected a mapping.`);
  let valid = {};
  for (const [key, value] of isMapping ? Object.entries(Object(values)) : []) {
    const candidate = { ...valid, [key]: value };
    if (isValid(key, candidate)) valid = candidate;
  }
  return withCurrentNames({ values: valid, placeOf });
}

function parseFile(path: string, text: string): SettingsSource {
  const lines = new LineCounter();
  const document = parseYaml(text, lines);
  const [error] = document.errors;
  if (error !== undefined) {
    const { line } = lines.linePos(error.pos[0]);
    throw new ConfigError(`${path} line ${line}: ${error.message.split('\n')[0]}`);
  }
  const placeOf = (keys: readonly PropertyKey[]) => {
    const offset = offsetOf(document.contents, keys);
    return offset === undefined ? path : `${path} line ${lines.linePos(offset).line}`;
  };
  let values: unknown;
  try {
    values = document.toJS() ?? {};
  } catch (cause) {
    throw new ConfigError(`${path}: ${messageOf(cause)}.`, { cause });
  }
  return { values, placeOf };
}

function readConfigFile(path: string): string {
  try {
    return readTextFile(path, 'configuration file');
  } catch (cause) {
    throw new ConfigError(`The configuration file cannot be read: ${messageOf(cause)}`, { cause });
  }
}

/** The offset of a key or its nearest ancestor. */
function offsetOf(root: unknown, keys: readonly PropertyKey[]): number | undefined {
  let node = root;
  let offset: number | undefined;
  for (const key of keys) {
    if (!isMap(node)) break;
    const pair = node.items.find((item) => isScalar(item.key) && item.key.value === key);
    if (pair === undefined) break;
    if (isScalar(pair.key)) offset = pair.key.range?.[0] ?? offset;
    node = pair.value;
  }
  return offset;
}
