import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { messageOf } from '@/common/base/errors';
import { decodeTextFile } from '@/common/node/decode-text-file';
import {
  type ConfigSource,
  invalidAt,
  readConfigFile,
  referenceKey,
} from '@/server/provisioning/config-file';
import { readVariable } from '../env';

/** Reads configuration files and the secrets that they refer to, with the caller's permissions. */
export function readConfigSources(paths: readonly string[]): ConfigSource[] {
  const files = paths.flatMap((path) => reading(path, () => filesAt(path)));
  return [...new Map(files.map((path) => [resolve(path), path])).values()].map(readSource);
}

function filesAt(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter(
    (name) => /\.ya?ml$/i.test(name) && !/(^|[\\/])\./.test(name),
  );
  if (names.length === 0) throw new Error('The folder has no .yaml or .yml file');
  return names.sort().map((name) => join(path, name));
}

function readSource(path: string): ConfigSource {
  const source: ConfigSource = {
    path,
    text: reading(path, () => decodeTextFile(path)),
    secrets: {},
  };
  const { config, at } = readConfigFile(source);
  for (const [index, { settings }] of (config.channels ?? []).entries()) {
    for (const [key, value] of Object.entries(settings)) {
      if (typeof value === 'string' || 'stored' in value) continue;
      source.secrets[referenceKey(value)] = reading(at('channels', index, 'settings', key), () =>
        'env' in value
          ? requiredVariable(value.env)
          : decodeTextFile(resolve(dirname(path), value.file)),
      );
    }
  }
  return source;
}

function requiredVariable(name: string): string {
  const value = readVariable(name);
  if (value !== undefined) return value;
  throw new Error(
    `The environment variable ${name} is not set. With sudo, add --preserve-env=${name}`,
  );
}

function reading<Result>(position: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw invalidAt(position, `${messageOf(error).replace(/^E[A-Z]+: /, '')}.`);
  }
}
