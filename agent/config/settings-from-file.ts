import { isMap, isScalar, LineCounter } from 'yaml';
import { messageOf } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import { ConfigError } from './config-error';
import { withCurrentNames } from './original-settings';
import type { SettingsSource } from './settings-source';
import { readTextFile } from './text-file';

/** @throws {ConfigError} if the file is unreadable or invalid YAML */
export function settingsFromFile(path: string): SettingsSource {
  const lines = new LineCounter();
  const document = parseYaml(readConfigFile(path), lines);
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
  return withCurrentNames({ values, placeOf });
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
