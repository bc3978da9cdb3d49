import { spawn } from 'node:child_process';
import { signalGroup } from '@/agent/platform/process-group';
import { spawnFailure } from '@/agent/platform/spawn-failure';
import type { Clock } from '@/common/base/clock';
import type { ExecJob, JobOutcome } from './exec-job';

const KILL_AFTER_MS = 3_000;
/** A daemon that the command started may keep the pipes open. */
const DRAIN_MS = 500;

export interface ProcessContext {
  readonly clock: Clock;
  readonly searchPath: string;
}

/** Runs a program without a shell or input, in its own process group. Aborting kills the group. */
export function runProcess(
  [program = '', ...words]: readonly string[],
  job: Pick<ExecJob, 'signal' | 'write'>,
  { clock, searchPath }: ProcessContext,
): Promise<JobOutcome> {
  const env = { PATH: searchPath, LANG: 'C.UTF-8' } as unknown as NodeJS.ProcessEnv;
  const child = spawn(program, words, {
    ...{ env, cwd: '/', detached: true },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const terminate = () => {
    signalGroup(child.pid, 'SIGTERM');
    clock.after(KILL_AFTER_MS, () => signalGroup(child.pid, 'SIGKILL'));
  };
  job.signal.addEventListener('abort', terminate, { once: true });
  return new Promise<JobOutcome>((resolve) => {
    child.once('error', (error) =>
      // The program name may be longer than a reason.
      resolve({
        state: 'failed',
        exitCode: null,
        reason: spawnFailure(program, error).slice(0, 1_024),
      }),
    );
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text: string) => job.write(name, text));
      // The immediate lets pending reads finish first if the event loop was stalled.
      child.once('exit', () =>
        clock.after(DRAIN_MS, () => setImmediate(() => child[name].destroy())),
      );
    }
    child.once('close', (exitCode, signal) => {
      const reason = signal === null ? '' : `terminated by ${signal}`;
      resolve({ state: exitCode === 0 ? 'ok' : 'failed', exitCode, reason });
    });
  }).finally(() => job.signal.removeEventListener('abort', terminate));
}
