import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import v8Flags from '@/agent/v8-flags.json';
import { AppError } from '@/common/base/errors';
import { programStart } from './service/program-start';

const POLL_MS = 100;
const START_MS_MAX = 60_000;

/**
 * Repeats this command line without `--daemon` in a detached process.
 * @returns its process ID, once it responds
 * @throws {AppError} with its error output if it does not start
 */
export async function startDaemon(dataDirectory: string): Promise<number> {
  const { execPath, script } = programStart();
  const words = process.argv.slice(2).filter((word) => word !== '--daemon');
  mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
  const errorFile = join(dataDirectory, 'daemon-errors.log');
  const errors = openSync(errorFile, 'w', 0o600);
  const child = spawn(execPath, script === undefined ? words : [...v8Flags, script, ...words], {
    detached: true,
    stdio: ['ignore', 'ignore', errors],
  });
  closeSync(errors);
  child.unref();
  const client = createLocalClient(socketPath(dataDirectory));
  for (let waitedMs = 0; waitedMs < START_MS_MAX; waitedMs += POLL_MS) {
    if (child.exitCode !== null || child.signalCode !== null) break;
    const info = await client.info().catch(() => undefined);
    if (info !== undefined && info.pid === child.pid) return info.pid;
    await sleep(POLL_MS);
  }
  child.kill();
  const output = readFileSync(errorFile, 'utf8')
    .replace(/^opsbro: /, '')
    .trim();
  throw new AppError('UNREACHABLE', `The agent did not start. ${output}`.trim());
}
