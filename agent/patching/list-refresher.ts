import { REFRESH_JOB_DIRECTORY } from '@/agent/collectors/service/list-refresh';
import type { Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import { createJobLauncher, type JobLauncher, opsbroCommand } from './job-launcher';

export interface ListRefresherDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly launcher: JobLauncher;
  /** False during a turn. */
  mayRefresh(): boolean;
  onFinished(): void;
}

const JOB = 'refresh';
const HOUR_MS = 3_600_000;
/** Spreads a fleet's requests to its mirror. */
const JITTER_MS = HOUR_MS / 2;
const WAIT_MS_MAX = HOUR_MS / 4;

/** @param directory holds the start script */
export function refreshLauncher(
  clock: Clock,
  directory: string = REFRESH_JOB_DIRECTORY,
): JobLauncher {
  return createJobLauncher({ clock, directory, runDirectory: REFRESH_JOB_DIRECTORY });
}

/** Refreshes the package lists daily, and hourly after a failure. */
export class ListRefresher {
  readonly #deps: ListRefresherDeps;
  #dueMs: number;
  #isStarted = false;

  constructor(deps: ListRefresherDeps) {
    this.#deps = deps;
    this.#dueMs = deps.clock.nowMs() + deps.random.next() * JITTER_MS;
  }

  /** Call it every few minutes. @throws {AppError} if the job cannot be started */
  async tick(): Promise<void> {
    const { clock, launcher, mayRefresh, onFinished } = this.#deps;
    if (!this.#isStarted && clock.nowMs() < this.#dueMs) return;
    const { is, stdout } = launcher.state(JOB);
    if (is === 'running') return;
    if (this.#isStarted) {
      this.#isStarted = false;
      // The command prints its result only if it succeeds.
      if (is === 'finished' && stdout !== '') this.#dueMs += 23 * HOUR_MS;
      onFinished();
    } else if (mayRefresh() && launcher.busyProgram() === undefined) {
      this.#dueMs = clock.nowMs() + HOUR_MS;
      await launcher.start(JOB, opsbroCommand('patch', 'refresh', '--lock-wait', '0'));
      this.#isStarted = true;
    }
  }
}

/** The daily refresh holds the package manager's lock, possibly for longer than a run waits for it. */
export async function waitForRefresh(
  launcher: JobLauncher,
  sleep: (ms: number) => Promise<void>,
): Promise<void> {
  for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += 1_000) {
    if (launcher.state(JOB).is !== 'running') return;
    await sleep(1_000);
  }
}
