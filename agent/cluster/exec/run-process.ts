import { spawn } from 'node:child_process';
import { signalGroup } from '@/agent/platform/process-group';
import { spawnFailure } from '@/agent/platform/spawn-failure';
import type { Clock } from '@/common/base/clock';
import type { ExecJob, JobOutcome } from './exec-job';

export const KILL_AFTER_MS = 3_000;
/** A daemon that the command started may keep the pipes open. */
const DRAIN_MS = 500;

export interface ProcessContext {
  readonly clock: Clock;
  readonly searchPath: string;
}

/**
 * Sends SIGTERM to a process group, then SIGKILL.
 * @param release aborted when the agent stops, which is its last chance to send SIGKILL
 */
export function terminateGroup(pid: number | undefined, clock: Clock, release?: AbortSignal): void {
  signalGroup(pid, 'SIGTERM');
  const kill = (): void => {
    cancel();
    release?.removeEventListener('abort', kill);
    signalGroup(pid, 'SIGKILL');
  };
  const cancel = clock.after(KILL_AFTER_MS, kill);
  release?.addEventListener('abort', kill);
}

interface ProcessOptions extends ProcessContext {
  readonly variables?: Readonly<Record<string, string>>;
  /** Aborting leaves the program running and lets the agent exit. */
  readonly release?: AbortSignal;
}

/** Runs a program without a shell or input, in its own process group. Aborting kills the group. */
export function runProcess(
  [program = '', ...words]: readonly string[],
  job: Pick<ExecJob, 'signal' | 'write'>,
  { clock, searchPath, variables, release }: ProcessOptions,
): Promise<JobOutcome> {
  const env = { ...variables, PATH: searchPath, LANG: 'C.UTF-8' } as unknown as NodeJS.ProcessEnv;
  const child = spawn(program, words, {
    env,
    cwd: '/',
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const terminate = () => terminateGroup(child.pid, clock, release);
  const detach = () => {
    child.unref();
    for (const stream of child.stdio) stream?.destroy();
  };
  release?.addEventListener('abort', detach, { once: true });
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
      child.once('exit', () => {
        // The immediate lets pending reads finish first if the event loop was stalled.
        const cancel = clock.after(DRAIN_MS, () => setImmediate(() => child[name].destroy()));
        child.once('close', cancel);
      });
    }
    child.once('close', (exitCode, signal) => {
      const reason = signal === null ? '' : `terminated by ${signal}`;
      resolve({ state: exitCode === 0 ? 'ok' : 'failed', exitCode, reason });
    });
  }).finally(() => {
    job.signal.removeEventListener('abort', terminate);
    release?.removeEventListener('abort', detach);
  });
}
