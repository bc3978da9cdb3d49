import type { Channel } from './channel';
import type { Entities } from './entities';
import type { PrismaClient } from './generated/client';

export type SqlValue =
  string | number | bigint | boolean | null | Date | Uint8Array | readonly SqlValue[];

/**
 * Raw SQL. Timestamps map to `timestamptz`, byte arrays to `bytea` and bigint to
 * int8. Lists of byte arrays are unsupported as parameters, because PGlite needs them as text.
 */
export interface RawSql {
  /** One statement with `$1 …` parameters. */
  query<Row>(text: string, values?: readonly SqlValue[]): Promise<SqlResult<Row>>;
}

/**
 * The database or an open transaction. Plain reads and writes of entities use `prisma`. Hot paths,
 * locks and set-based statements use `query`; see docs/internals/storage.md.
 */
export interface Sql extends RawSql {
  readonly prisma: Entities;
}

export interface SqlResult<Row> {
  readonly rows: readonly Row[];
  /** Rows inserted, updated or deleted. */
  readonly affected: number;
}

/** The server's database. */
export interface Database extends Sql {
  readonly kind: 'pglite' | 'postgres';
  /** For the authentication library, which starts its own transactions. */
  readonly prismaClient: PrismaClient;
  /** Messaging with other servers on this database. */
  readonly channel: Channel;
  /** Atomic, and durable on return. Keep it short: the embedded database has one connection. */
  transaction<Result>(work: (sql: Sql) => Promise<Result>): Promise<Result>;
  health(): DatabaseHealth;
  /**
   * Copies an embedded database, consistent between two statements, into a new directory. Opening
   * the copy runs crash recovery.
   * @returns how long other statements were blocked
   */
  copyFiles?(target: string): Promise<{ readonly pauseMs: number }>;
  /** Waits for pending work, checkpoints and closes. */
  close(): Promise<void>;
}

export interface DatabaseHealth {
  readonly state: 'open' | 'recovering' | 'closed';
  /** `PostgreSQL 18.6 (PGlite 0.5.16)`, `PostgreSQL 15.18`. */
  readonly version: string;
  readonly sizeBytes: number | null;
  /** Free space on the database's disk; null for an external database. */
  readonly freeBytes: number | null;
  /** Set while writes are rejected because free space is below the minimum. */
  readonly full: boolean;
  /** Statements waiting for a connection. */
  readonly waiting: number;
  /** Recoveries from a lost database, such as a killed worker or a failover. */
  readonly restarts: number;
}

/** A database, or an open transaction in which further transactions take part. */
export type Transactional = Pick<Database, 'query' | 'prisma' | 'transaction'>;
