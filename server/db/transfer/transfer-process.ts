import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { AppError, type ErrorCode } from '@/common/base/errors';
import { builtScript } from '../built-script';
import { type TransferEvent, type TransferJob, transferEvent } from './transfer-job';

export interface TransferProcessOptions {
  readonly onStep?: (step: string) => void;
  /** Ends the process. */
  readonly signal?: AbortSignal;
}

export interface TransferDone {
  readonly rows: number;
  /** The size of the file written or read. */
  readonly sizeBytes: number;
}

/**
 * Runs a job in a child process, at low priority unless urgent. A second database needs hundreds of
 * MB that the server would not release. The child exits with its parent.
 * @throws {AppError} the job's error; UNREACHABLE if it exits without a result
 */
export async function runTransferProcess(
  job: TransferJob,
  { onStep = () => undefined, signal }: TransferProcessOptions = {},
): Promise<TransferDone> {
  const script = fileURLToPath(await builtScript('server/db/transfer/transfer-program.ts'));
  const child = spawn(process.execPath, [script], {
    stdio: ['pipe', 'pipe', 'pipe'],
    ...(signal === undefined ? {} : { signal }),
  });
  // The exit status is more informative than a stdin write error.
  child.stdin.on('error', () => undefined);
  child.stdin.write(`${JSON.stringify(job)}\n`);
  const [answer, complaints, ended] = await Promise.all([
    lastProgress(child.stdout, onStep),
    text(child.stderr),
    once(child, 'close').catch((error: Error) => [error.message]),
  ]);
  if (answer?.kind === 'done') return { rows: answer.rows, sizeBytes: answer.sizeBytes };
  if (answer?.kind === 'failed') throw new AppError(answer.code as ErrorCode, answer.message);
  const reason = complaints.trim().split('\n').at(-1) || `it exited with ${ended.join(' ')}`;
  throw new AppError('UNREACHABLE', `The ${job.kind} process returned no result: ${reason}.`);
}

async function lastProgress(
  output: NodeJS.ReadableStream,
  onStep: (step: string) => void,
): Promise<TransferEvent | undefined> {
  let last: TransferEvent | undefined;
  for await (const line of createInterface({ input: output })) {
    const progress = transferEvent.safeParse(JSON.parse(line));
    if (!progress.success) continue;
    last = progress.data;
    if (last.kind === 'step') onStep(last.step);
  }
  return last;
}
