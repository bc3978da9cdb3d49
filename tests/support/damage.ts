import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Random } from '@/common/base/random';

/** Share of truncations; the rest are single bit flips. */
const TRUNCATED = 0.3;

interface File {
  readonly path: string;
  readonly sizeBytes: number;
}

/** First file number of the tables and indexes created by migrations. */
const OWN_FILES_FROM = 16_384;

/**
 * Flips a bit in, or truncates, one file under `directory`. Half of the time it picks any file, and
 * otherwise one of an application table.
 * @returns a description for failure messages
 */
export function damageOneFile(directory: string, random: Random): string {
  const files = filesIn(directory);
  const own = files.filter(({ path }) => Number.parseInt(basename(path), 10) >= OWN_FILES_FROM);
  const { path, sizeBytes } = anyOf(random.next() < 0.5 ? files : own, random);
  const at = Math.floor(random.next() * sizeBytes);
  if (random.next() < TRUNCATED) {
    truncateSync(path, at);
    return `${path} cut to ${at} of ${sizeBytes} bytes`;
  }
  const bit = 1 << Math.floor(random.next() * 8);
  const bytes = readFileSync(path);
  bytes[at] = (bytes[at] ?? 0) ^ bit;
  writeFileSync(path, bytes);
  return `${path} with bit ${bit} of byte ${at} of ${sizeBytes} flipped`;
}

function filesIn(directory: string): File[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort()
    .map((path) => ({ path, sizeBytes: statSync(path).size }))
    .filter(({ sizeBytes }) => sizeBytes > 0);
}

function anyOf(files: readonly File[], random: Random): File {
  const file = files[Math.floor(random.next() * files.length)];
  if (file === undefined) throw new Error('there is no file to damage');
  return file;
}
