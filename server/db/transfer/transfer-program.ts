import { rmSync, statSync } from 'node:fs';
import { setPriority } from 'node:os';
import { createInterface } from 'node:readline';
import { AppError, messageOf } from '@/common/base/errors';
import { upgradeMajor } from '../older-major/take-over';
import { checkBackup } from './check-backup';
import { fillDatabase } from './fill-database';
import { openScratchDatabase } from './fresh-database';
import { openScratchSession } from './pglite-session';
import { openPostgresTransfer } from './postgres-transfer-session';
import { readBackup } from './read-backup';
import { readDatabase } from './read-database';
import { filePieces } from './server-files';
import { withFiles } from './stream-parts';
import { type TransferEvent, type TransferJob, transferJob } from './transfer-job';
import { writeBackup } from './write-backup';

// The child of `runTransferProcess`: reads a job line and writes progress lines. It exits with its
// parent.

const PRIORITY = 10;
const STEP_EVERY = 64;

async function main(): Promise<void> {
  const input = createInterface({ input: process.stdin });
  input.once('line', (line) => void answer(line));
  input.once('close', () => process.exit(1));
}

async function answer(line: string): Promise<void> {
  try {
    const done = await run(transferJob.parse(JSON.parse(line)));
    post({ kind: 'done', ...done }, () => process.exit(0));
  } catch (error) {
    const code = AppError.is(error) ? error.code : 'UNREACHABLE';
    post({ kind: 'failed', code, message: messageOf(error) }, () => process.exit(1));
  }
}

async function run(job: TransferJob): Promise<{ rows: number; sizeBytes: number }> {
  if (job.kind === 'verify' || (job.kind === 'dump' && !job.isUrgent)) setPriority(PRIORITY);
  switch (job.kind) {
    case 'dump':
      return await dump(job);
    case 'verify':
      return await verify(job);
    case 'take-over':
      return { ...(await upgradeMajor({ ...job, onStep: reportStep })), sizeBytes: 0 };
  }
}

async function dump(job: Extract<TransferJob, { kind: 'dump' }>) {
  const { source, file, serverDirectory, withKeys } = job;
  const session =
    'url' in source
      ? await openPostgresTransfer(source.url)
      : await openScratchSession(source.directory);
  const stream = withFiles(readDatabase(session, job), filePieces(serverDirectory, withKeys));
  try {
    const sizeBytes = await writeBackup(file, stream.pieces);
    return { rows: stream.rows(), sizeBytes };
  } finally {
    await session.close();
  }
}

/** Verifies a backup with a throwaway restore. */
async function verify(job: Extract<TransferJob, { kind: 'verify' }>) {
  const { file, scratch, migrationsDirectory } = job;
  const { header } = await checkBackup(file);
  try {
    const session = await openScratchDatabase(scratch);
    const options = { migrationsDirectory, onStep: reportStep };
    const { rows } = await fillDatabase(session, header, readBackup(file), options);
    await session.close();
    return { rows, sizeBytes: statSync(file).size };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

let steps = 0;

function reportStep(step: string): void {
  steps += 1;
  if (steps % STEP_EVERY === 1) post({ kind: 'step', step });
}

function post(progress: TransferEvent, then: () => void = () => undefined): void {
  process.stdout.write(`${JSON.stringify(progress)}\n`, then);
}

await main();
