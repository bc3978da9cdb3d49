import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { PGlite } from '@electric-sql/pglite';
import { PrismaPGlite } from 'pglite-prisma-adapter';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { SINGLE_SERVER_CHANNEL } from './channel';
import { copyFiles } from './copy-files';
import { copyDataDirectory } from './create-data-directory';
import {
  inspectDataDirectory,
  needsRecovery,
  removeStalePidFile,
  resolveDataDirectory,
} from './data-directory';
import type { Database } from './database';
import { lockDirectory } from './directory-lock';
import { createPrismaClient, entitiesOf } from './entities';
import { FreeSpace } from './free-space';
import { Maintenance } from './maintenance';
import { MIGRATIONS_DIRECTORY, migrate } from './migrate';
import { adoptOlderMajor } from './older-major/adopt-older-major';
import { PgliteConnection } from './pglite-connection';
import { PgliteEngine } from './pglite-engine';
import type { Translate } from './prisma-adapter';
import { sqlOf } from './session-sql';
import { SpaceReserve } from './space-reserve';
import { workerUrl } from './start-worker';
import { runTransaction } from './transaction';
import { finishSwap } from './transfer/directory-swap';
import { type Parsers, toArrays, toObjects, withPrismaParsers } from './values';

/** Runs pglite-prisma-adapter on a PGlite stub that implements only `query`. */
const prismaOverPglite: Translate = (run) => {
  const pglite = {
    async query(text: string, values: unknown[], { parsers }: { parsers: Parsers }) {
      const result = await run(text, values);
      return {
        fields: result.fields.map(({ name, type }) => ({ name, dataTypeID: type })),
        rows: toArrays(result, withPrismaParsers(parsers)),
        affectedRows: result.affected,
      };
    },
  };
  return new PrismaPGlite(pglite as unknown as PGlite).connect();
};

export interface PgliteDatabaseOptions {
  /** Created if missing. Reserved for PostgreSQL; other files go in sibling paths. */
  readonly directory: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Reports progress, such as `applying migration 0001_init`. */
  readonly onProgress?: (step: string) => void;
  /** Called when repeated failures close the database permanently. The process should exit. */
  readonly onFatal?: (error: AppError) => void;
  /** The statement timeout. Default 30 s. */
  readonly statementLimitMs?: number;
  /** A transaction that takes longer is rolled back. Default 60 s. */
  readonly transactionLimitMs?: number;
  /** `health().full` is set below this much free space. Default 256 MiB. */
  readonly freeBytesFloor?: number;
  /** Reserved space, released on a full disk to keep the database running. Default none. */
  readonly reserveBytes?: number;
  readonly readFreeBytes?: (directory: string) => Promise<number>;
  readonly migrationsDirectory?: string;
}

/**
 * Opens the embedded database exclusively, creating and migrating it as needed.
 * @throws {AppError} CONFLICT if it is locked or comes from another PostgreSQL major or a newer
 *   OpsBro; UNREACHABLE if PostgreSQL does not start; INVALID if a migration fails
 */
export async function openPgliteDatabase(options: PgliteDatabaseOptions): Promise<Database> {
  const directory = resolveDataDirectory(options.directory);
  const lock = await lockDirectory(directory);
  try {
    return await openLocked({ ...options, directory }, () => lock.release());
  } catch (error) {
    await lock.release();
    throw error;
  }
}

async function openLocked(
  options: PgliteDatabaseOptions,
  release: () => Promise<void>,
): Promise<Database> {
  const { directory, clock, log, onProgress = () => undefined } = options;
  finishSwap(directory);
  const migrationsDirectory = options.migrationsDirectory ?? MIGRATIONS_DIRECTORY;
  await adoptOlderMajor({ directory, migrationsDirectory, clock, onProgress });
  if (inspectDataDirectory(directory) === 'missing') {
    onProgress('creating the database (first start)');
    await createDatabase(directory);
  }
  onProgress(needsRecovery(directory) ? 'recovering' : 'opening');
  const reserve = new SpaceReserve({
    path: `${directory}.reserve`,
    sizeBytes: options.reserveBytes ?? 0,
    log,
  });
  const engine = await PgliteEngine.open({
    directory,
    clock,
    log,
    prepare: () => removeStalePidFile(directory),
    makeSpace: () => reserve.release(),
    onFatal: options.onFatal ?? (() => undefined),
  });
  const connection = new PgliteConnection(engine, options.statementLimitMs ?? STATEMENT_LIMIT_MS);
  try {
    await connection.run((session) =>
      migrate(session, migrationsDirectory, (name) => onProgress(`applying migration ${name}`)),
    );
  } catch (error) {
    await engine.close();
    throw error;
  }
  return await assemble(options, { engine, connection, reserve, release });
}

interface Parts {
  readonly engine: PgliteEngine;
  readonly connection: PgliteConnection;
  readonly reserve: SpaceReserve;
  readonly release: () => Promise<void>;
}

async function assemble(
  options: PgliteDatabaseOptions,
  { engine, connection, reserve, release }: Parts,
): Promise<Database> {
  const { directory, clock, log, readFreeBytes } = options;
  const limitMs = options.transactionLimitMs ?? TRANSACTION_LIMIT_MS;
  const prismaClient = createPrismaClient(connection, prismaOverPglite, limitMs);
  const maintenance = new Maintenance({
    ask: async (text, limitMs) =>
      toObjects(await connection.run((session) => session.query(text, [], limitMs))),
    waiting: () => connection.waiting,
    hasSpace: () => (space.bytes ?? MAINTENANCE_BYTES_MIN) >= MAINTENANCE_BYTES_MIN,
    clock,
    log,
  });
  const floorBytes = options.freeBytesFloor ?? FREE_BYTES_FLOOR;
  const seam = readFreeBytes === undefined ? {} : { readFreeBytes };
  const space = new FreeSpace({
    directory,
    floorBytes,
    clock,
    log,
    ...seam,
    onSpace: () => void reserve.keep(),
    // Lets users sign in, which needs a small write, and free disk space.
    onNothing: () => void reserve.release(),
  });
  await Promise.all([space.start(), maintenance.start()]);
  let closing: Promise<void> | undefined;

  async function close(): Promise<void> {
    maintenance.stop();
    space.stop();
    await prismaClient.$disconnect();
    await endEngine(engine, connection, clock);
    await release();
  }

  return {
    kind: 'pglite',
    prisma: entitiesOf(prismaClient),
    prismaClient,
    channel: SINGLE_SERVER_CHANNEL,
    ...sqlOf({ query: (text, values) => connection.run((session) => session.query(text, values)) }),
    transaction: (work) => runTransaction({ connection, prismaClient, clock, limitMs }, work),
    health: () => ({
      state: engine.state,
      version: engine.version,
      sizeBytes: maintenance.sizeBytes,
      freeBytes: space.bytes,
      full: space.full,
      waiting: connection.waiting,
      restarts: engine.restarts,
    }),
    copyFiles: (target) => copyFiles({ directory, connection, clock }, target),
    close() {
      closing ??= close();
      return closing;
    },
  };
}

/** Waits for pending work, but not for a stuck transaction. */
async function endEngine(engine: PgliteEngine, connection: PgliteConnection, clock: Clock) {
  const turn = connection.begin();
  const patience = Promise.withResolvers<void>();
  const stop = clock.after(CLOSE_TIMEOUT_MS, patience.resolve);
  await Promise.race([turn, patience.promise]);
  stop();
  await engine.close();
  void turn.then((session) => session.end());
}

const CLOSE_TIMEOUT_MS = 10_000;
const STATEMENT_LIMIT_MS = 30_000;
const TRANSACTION_LIMIT_MS = 60_000;
const FREE_BYTES_FLOOR = 256 * 1024 * 1024;
/** More than one WAL segment, because a checkpoint may need a new one. */
const MAINTENANCE_BYTES_MIN = 24 * 1024 * 1024;

/** An empty database next to the built worker, created by the same PGlite version. */
const TEMPLATE = './empty-database/';

/**
 * Creates a database from the build's template, or else with `initdb` in a child process. That
 * needs 800 MB for a few seconds, of which a thread would retain 120 MB.
 * @throws {AppError} UNREACHABLE with the reason
 */
async function createDatabase(directory: string): Promise<void> {
  const worker = await workerUrl();
  const template = fileURLToPath(new URL(TEMPLATE, worker));
  if (existsSync(`${template}PG_VERSION`)) return copyDataDirectory(template, directory);
  const script = fileURLToPath(worker);
  const stdio = ['ignore', 'ignore', 'pipe'] as const;
  const child = spawn(process.execPath, [script, directory], { stdio: [...stdio] });
  const [[code, signal], complaints] = await Promise.all([
    once(child, 'close'),
    child.stderr === null ? '' : text(child.stderr),
  ]);
  if (code === 0) return;
  const reason = complaints.trim() || `the process exited with ${signal ?? code}`;
  throw new AppError('UNREACHABLE', `cannot create the database in ${directory}: ${reason}`);
}
