import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { environmentVariables } from '@/agent/platform/env';
import { spawnFailure } from '@/agent/platform/spawn-failure';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import { isWaitingForLock } from './update-failure';
import type { ProgramEnd } from './update-plan';

const POLL_MS = 250;
const OUTPUT_LENGTH_MAX = 32 * 2 ** 20;
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * Runs a package manager so that nothing interrupts it: it has its own session, no terminal and no
 * time limit. It writes to a file in memory, because a pipe would kill it if this process died, and
 * the disk may be full. It is only stopped while it waits for its lock, before it changes anything.
 */
export async function runToEnd(
  [program = '', ...words]: readonly string[],
  show: (text: string) => void,
  clock: Clock,
): Promise<ProgramEnd> {
  const directory = mkdtempSync(join(existsSync('/run') ? '/run' : tmpdir(), 'opsbro-update-'));
  const file = openSync(join(directory, 'output'), 'a+', 0o600);
  rmSync(directory, { recursive: true });
  const decoder = new StringDecoder();
  const buffer = Buffer.alloc(65_536);
  let [output, position] = ['', 0];
  const read = (): void => {
    for (let size = 1; size > 0; position += size) {
      size = readSync(file, buffer, 0, buffer.length, position);
      const text = decoder.write(buffer.subarray(0, size));
      output = (output + text).slice(-OUTPUT_LENGTH_MAX);
      if (text !== '') show(text);
    }
  };
  let child: ChildProcess | undefined;
  const watch = async (): Promise<void> => {
    read();
    if (child?.pid !== undefined && isWaitingForLock(output)) process.kill(-child.pid, 'SIGTERM');
  };
  const reader = new Job({ clock, pauseMs: POLL_MS, run: watch, onError: () => undefined }).start();
  try {
    const variables = { HOME: '/root', ...environmentVariables(), PATH, LC_ALL: 'C.UTF-8' };
    const env = { ...variables, LANGUAGE: '', NODE_OPTIONS: '' } as unknown as NodeJS.ProcessEnv;
    child = spawn(program, words, { stdio: ['ignore', file, file], detached: true, env });
    const [code] = (await once(child, 'exit')) as [number | null];
    read();
    return { isOk: code === 0, output };
  } catch (error) {
    return { isOk: false, output: spawnFailure(program, error) };
  } finally {
    await reader.stop();
    closeSync(file);
  }
}
