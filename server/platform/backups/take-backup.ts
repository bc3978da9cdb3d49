import { readdirSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Database } from '@/server/db/database';
import type { TransferJob } from '@/server/db/transfer/transfer-job';
import { runTransferProcess, type TransferDone } from '@/server/db/transfer/transfer-process';
import { assertBackupSpace } from './backup-space';

export interface TakeBackupDeps {
  readonly database: Database;
  readonly databaseUrl: string | undefined;
  /** The server's data directory. */
  readonly directory: string;
  readonly version: string;
}

export interface TakeBackupOptions {
  readonly file: string;
  readonly withKeys: boolean;
  /** A user is waiting for it. */
  readonly isUrgent: boolean;
  readonly madeAtMs: number;
  readonly onStep: (step: string) => void;
  readonly signal: AbortSignal;
}

export interface TakenBackup extends TransferDone {
  /** How long the database was blocked. */
  readonly pauseMs: number;
}

const COPY = 'pg.copy-';

/**
 * Backs up the live database. PostgreSQL is read from a snapshot. The embedded database has one
 * connection, so its files are copied and the copy is read.
 * @throws {AppError} BUSY without enough space
 */
export async function takeBackup(
  deps: TakeBackupDeps,
  { file, withKeys, isUrgent, madeAtMs, onStep, signal }: TakeBackupOptions,
): Promise<TakenBackup> {
  const { database, databaseUrl, directory, version } = deps;
  await assertBackupSpace(database, directory, dirname(file));
  const write = (source: Extract<TransferJob, { kind: 'dump' }>['source']) => {
    return runTransferProcess(
      {
        kind: 'dump',
        source,
        file,
        serverDirectory: directory,
        withKeys,
        isUrgent,
        program: version,
        madeAtMs,
      },
      { onStep, signal },
    );
  };
  if (databaseUrl !== undefined) return { ...(await write({ url: databaseUrl })), pauseMs: 0 };
  if (database.copyFiles === undefined) throw new Error('an embedded database cannot copy itself');
  const copy = join(directory, `${COPY}${process.pid}`);
  rmSync(copy, { recursive: true, force: true });
  try {
    onStep('copying the files');
    const { pauseMs } = await database.copyFiles(copy);
    onStep('writing the backup');
    return { ...(await write({ directory: copy })), pauseMs };
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

/** Removes copies left by interrupted backups. */
export function removeStaleCopies(directory: string): void {
  for (const name of readdirSync(directory)) {
    if (name.startsWith(COPY)) rmSync(join(directory, name), { recursive: true, force: true });
  }
}
