import { PrismaPg } from '@prisma/adapter-pg';
import { Client, Pool, type QueryArrayConfig } from 'pg';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Database } from './database';
import { createPrismaClient, entitiesOf } from './entities';
import { MIGRATIONS_DIRECTORY, migrate } from './migrate';
import { type PostgresAddress, postgresAddress } from './postgres-address';
import { PostgresChannel } from './postgres-channel';
import { PostgresConnection } from './postgres-connection';
import { openFailure } from './postgres-failure';
import { PostgresPool } from './postgres-pool';
import { postgresSession } from './postgres-session';
import type { Translate } from './prisma-adapter';
import { sqlOf } from './session-sql';
import { runTransaction } from './transaction';

/** Runs adapter-pg on a pool stub that implements only `query` and never connects. */
const prismaOverPostgres: Translate = (run) => {
  const pool = Object.assign(new Pool(), {
    async query({ text, values = [], types }: QueryArrayConfig) {
      const { fields, rows, affected } = await run(text, values);
      const parsers = fields.map(({ type }) => types?.getTypeParser(type, 'text'));
      const parse = (value: string | null, column: number): unknown =>
        value === null ? null : parsers[column]?.(value);
      return {
        fields: fields.map(({ name, type }) => ({ name, dataTypeID: type })),
        rows: rows.map((row) => row.map(parse)),
        rowCount: affected,
      };
    },
  });
  return new PrismaPg(pool).connect();
};

export interface PostgresDatabaseOptions {
  /** Contains a password. Never include it in logs or messages. */
  readonly url: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly onProgress?: (step: string) => void;
  /** The statement timeout, enforced by PostgreSQL. Default 30 s. */
  readonly statementLimitMs?: number;
  /** A transaction that takes longer is rolled back. Default 60 s. */
  readonly transactionLimitMs?: number;
  /** Query connections; default 10. One more is used for notifications. */
  readonly connectionsMax?: number;
  readonly migrationsDirectory?: string;
}

const STATEMENT_LIMIT_MS = 30_000;
const TRANSACTION_LIMIT_MS = 60_000;
const CONNECTIONS_MAX = 10;
/** PostgreSQL scans its files to compute the size of a database. */
const SIZE_PERIOD_MS = 60_000;
/** The timeout for a migration statement, and for waiting on another server's migration. */
const MIGRATION_LIMIT_MS = 600_000;

/**
 * Opens and migrates a PostgreSQL database, which any number of servers can share.
 * @throws {AppError} UNREACHABLE if it does not respond; INVALID if it is unsuitable, with a
 *   suggested fix, or if a migration fails; CONFLICT if a newer OpsBro migrated it
 */
export async function openPostgresDatabase(options: PostgresDatabaseOptions): Promise<Database> {
  const { clock, log, onProgress = () => undefined } = options;
  const address = postgresAddress(options.url);
  const limitMs = options.statementLimitMs ?? STATEMENT_LIMIT_MS;
  onProgress(`connecting to PostgreSQL at ${address.name}`);
  const pool = await PostgresPool.open({
    address,
    clock,
    log,
    statementLimitMs: limitMs,
    connectionsMax: options.connectionsMax ?? CONNECTIONS_MAX,
  });
  try {
    await migrateTogether(address, options, onProgress);
    const channel = await PostgresChannel.open({ address, clock, log });
    return await assemble(options, pool, channel, new PostgresConnection({ pool, limitMs }));
  } catch (error) {
    await pool.close();
    throw openFailure(address.name, error);
  }
}

/** Serialises migration across servers that start simultaneously. */
async function migrateTogether(
  { config }: PostgresAddress,
  { migrationsDirectory }: PostgresDatabaseOptions,
  onProgress: (step: string) => void,
): Promise<void> {
  const client = new Client({ ...config, statement_timeout: MIGRATION_LIMIT_MS });
  client.on('error', () => undefined);
  await client.connect();
  const session = postgresSession({
    client,
    limitMs: MIGRATION_LIMIT_MS,
    onLost: () => undefined,
    release: () => undefined,
  });
  try {
    await migrate(session, migrationsDirectory ?? MIGRATIONS_DIRECTORY, (name) =>
      onProgress(`applying migration ${name}`),
    );
  } finally {
    session.end();
    await client.end();
  }
}

async function assemble(
  { clock, log, transactionLimitMs = TRANSACTION_LIMIT_MS }: PostgresDatabaseOptions,
  pool: PostgresPool,
  channel: PostgresChannel,
  connection: PostgresConnection,
): Promise<Database> {
  const prismaClient = createPrismaClient(connection, prismaOverPostgres, transactionLimitMs);
  const { query } = sqlOf({
    query: (text, values) => connection.run((session) => session.query(text, values)),
  });
  let sizeBytes: number | null = null;
  const sizeJob = new Job({
    clock,
    pauseMs: SIZE_PERIOD_MS,
    async run() {
      const { rows } = await query<{ sizeBytes: number }>(
        'SELECT pg_database_size(current_database())::float8 AS "sizeBytes"',
      );
      sizeBytes = rows[0]?.sizeBytes ?? null;
    },
    onError(reason) {
      sizeBytes = null;
      log.debug('failed to read database size', { reason });
    },
  });
  await sizeJob.wake();
  let closing: Promise<void> | undefined;

  async function close(): Promise<void> {
    void sizeJob.stop();
    await prismaClient.$disconnect();
    await channel.close();
    await pool.close();
  }

  return {
    kind: 'postgres',
    prisma: entitiesOf(prismaClient),
    prismaClient,
    channel,
    query,
    transaction: (work) =>
      runTransaction({ connection, prismaClient, clock, limitMs: transactionLimitMs }, work),
    health: () => ({
      state: pool.state,
      version: pool.version,
      sizeBytes,
      freeBytes: null,
      full: false,
      waiting: pool.waiting,
      restarts: pool.losses,
    }),
    close() {
      closing ??= close();
      return closing;
    },
  };
}
