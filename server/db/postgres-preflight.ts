import type { ClientBase } from 'pg';
import { AppError } from '@/common/base/errors';
import { BEHIND_POOLER } from './postgres-failure';

const VERSION_MIN = 15;

interface Facts {
  readonly version: string;
  readonly versionNumber: string;
  readonly readOnly: string;
  readonly standby: boolean;
  readonly synchronousCommit: string;
  /** A pooler dropped the settings of `postgresAddress`. */
  readonly lostOptions: boolean;
  readonly fsync: string;
  readonly encoding: string;
}

/**
 * Verifies that PostgreSQL meets the storage requirements.
 * @returns its version, such as `15.18`
 * @throws {AppError} INVALID with a suggested fix
 */
export async function preflight(client: ClientBase, name: string): Promise<string> {
  const { rows } = await client.query<Facts>(FACTS);
  const [facts] = rows;
  const problem = facts === undefined ? 'returned no server information' : problemOf(facts);
  if (problem !== undefined) throw new AppError('INVALID', `PostgreSQL at ${name} ${problem}`);
  return facts?.version.split(' ')[0] ?? '';
}

function problemOf(facts: Facts): string | undefined {
  const { version, readOnly, standby, synchronousCommit, fsync, encoding } = facts;
  if (Number(facts.versionNumber) < VERSION_MIN * 10_000) {
    return `is version ${version}; OpsBro needs ${VERSION_MIN} or newer`;
  }
  if (facts.lostOptions) return BEHIND_POOLER;
  if (standby) return 'is a read-only standby: point DATABASE_URL to the primary';
  if (readOnly === 'on') {
    return 'is read-only: set default_transaction_read_only to off for this database and user';
  }
  if (synchronousCommit === 'off') {
    return 'confirms commits before they reach the disk: set synchronous_commit to on, or a crash can lose acknowledged reports';
  }
  if (fsync !== 'on') {
    return 'runs with fsync off: set it to on, or a power failure can corrupt the database';
  }
  if (encoding !== 'UTF8') {
    return `uses encoding ${encoding} for this database: create one with ENCODING 'UTF8' TEMPLATE template0`;
  }
  return undefined;
}

const FACTS = `SELECT current_setting('server_version') AS version,
  current_setting('server_version_num') AS "versionNumber",
  current_setting('transaction_read_only') AS "readOnly",
  (SELECT source <> 'client' FROM pg_settings WHERE name = 'bytea_output') AS "lostOptions",
  pg_is_in_recovery() AS standby,
  current_setting('synchronous_commit') AS "synchronousCommit",
  current_setting('fsync') AS fsync,
  current_setting('server_encoding') AS encoding`;
