import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { postgresAddress } from './postgres-address';

export const EMBEDDED = 'embedded';

const FILE = 'last-database';

/**
 * Records which database belongs to a data directory, without the password. Commands that run
 * outside the server's environment would otherwise use the wrong one unnoticed.
 */
export function recordLastDatabase(directory: string, url: string | undefined): void {
  const name = url === undefined ? EMBEDDED : postgresAddress(url).name;
  if (readLastDatabase(directory) !== name) writeFileAtomic(join(directory, FILE), `${name}\n`);
}

/** `EMBEDDED` or a PostgreSQL address; `undefined` for a new directory or one of version 0.1.0. */
export function readLastDatabase(directory: string): string | undefined {
  const path = join(directory, FILE);
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
}
