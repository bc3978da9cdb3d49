import { lstatSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { zoneName } from '@/common/fleet/member';
import { grants, hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import { KEY_STATES, type KeyEntry, type KeyState } from './keyring';
import { parseZoneKeyText } from './zone-key';

/** The content of one zone's key file. */
export interface ZoneKeys {
  readonly entries: readonly KeyEntry[];
  /** The raw Ed25519 key that may evict members, if any. */
  readonly masterKey: Uint8Array | undefined;
}

const HEAD = "# Zone keys. Anyone with one of these keys can read and write the zone's gossip.\n";

/** The path of a zone's key file: `<data>/gossip/<zone>.key`. */
export function keyFilePath(dataDirectory: string, zone: string): string {
  return join(dataDirectory, 'gossip', `${zone}.key`);
}

/**
 * Reads all zone key files.
 * @throws {AppError} INVALID for a file that is malformed or accessible to other users
 */
export function readKeyFiles(dataDirectory: string): Map<string, ZoneKeys> {
  const zones = namesIn(join(dataDirectory, 'gossip'))
    .filter((name) => name.endsWith('.key'))
    .map((name) => name.slice(0, -'.key'.length))
    .filter((zone) => zoneName.safeParse(zone).success);
  return new Map(zones.map((zone) => [zone, readKeyFile(dataDirectory, zone)]));
}

/** @throws {AppError} NOT_FOUND if it is missing; INVALID as in `readKeyFiles` */
export function readKeyFile(dataDirectory: string, zone: string): ZoneKeys {
  const path = keyFilePath(dataDirectory, zone);
  return parseKeyFile(readOwn(path), zone, path);
}

/** For rewriting the file: ignores one that is missing, damaged or accessible to others. */
export function readKeyFileIfSound(dataDirectory: string, zone: string): ZoneKeys | undefined {
  try {
    return readKeyFile(dataDirectory, zone);
  } catch (error) {
    if (AppError.is(error)) return undefined;
    throw error;
  }
}

/** Replaces a zone's key file. Only its owner can read it. */
export function writeKeyFile(dataDirectory: string, zone: string, keys: ZoneKeys): void {
  mkdirSync(join(dataDirectory, 'gossip'), { recursive: true, mode: 0o700 });
  const line = (word: string, bytes: Uint8Array) =>
    `${word} ${Buffer.from(bytes).toString('base64')}\n`;
  const lines = keys.entries.map(({ state, bytes }) => line(state, bytes));
  const master = keys.masterKey === undefined ? '' : line('master', keys.masterKey);
  writeFileAtomic(keyFilePath(dataDirectory, zone), `${HEAD}${lines.join('')}${master}`);
}

/**
 * One key per line: `use` (the default), `accept` or `retired`, then 32 bytes in base64. `master`
 * is the zone's public master key.
 */
export function parseKeyFile(text: string, zone: string, path: string): ZoneKeys {
  const written = text
    .split('\n')
    .map((line, index) => ({ words: line.trim().split(/\s+/), place: `${path}:${index + 1}` }))
    .filter(({ words: [first = ''] }) => first !== '' && !first.startsWith('#'));
  // A single key may not come from a file, so errors omit its line number.
  const lines = written.map(({ words, place }) =>
    parseLine(words, written.length === 1 ? path : place),
  );
  if (lines.length === 0) parseZoneKeyText('', path);
  const entries = lines.flatMap(({ word, bytes }) =>
    word === 'master' ? [] : [{ zone, bytes, state: word }],
  );
  return { entries, masterKey: lines.find(({ word }) => word === 'master')?.bytes };
}

function parseLine(words: readonly string[], place: string) {
  const [first = '', second = ''] = words;
  if (words.length === 1) return { word: 'use' as const, bytes: parseZoneKeyText(first, place) };
  const word = wordOf(first);
  if (word !== undefined && words.length === 2) {
    return { word, bytes: parseZoneKeyText(second, place) };
  }
  throw new AppError(
    'INVALID',
    `${place} is not a valid key file line: expected use, accept, retired or master, and a key in base64.`,
  );
}

function wordOf(text: string): KeyState | 'master' | undefined {
  return [...KEY_STATES, 'master' as const].find((word) => word === text);
}

function readOwn(path: string): string {
  try {
    const stat = lstatSync(path);
    if (!stat.isFile() || grants(stat.mode, 0o077)) {
      throw new AppError(
        'INVALID',
        `${path} contains keys and must be a file readable only by its owner: run "chmod 600 ${path}", or generate new keys if it may have been copied.`,
      );
    }
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (!hasErrno(error, 'ENOENT')) throw error;
    throw new AppError('NOT_FOUND', `${path} not found: this agent has no key for that zone.`);
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return [];
    throw error;
  }
}
