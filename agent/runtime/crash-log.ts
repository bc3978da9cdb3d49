import { join } from 'node:path';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { StoredState } from '@/agent/platform/stored-state';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { unlinkIfThere } from '@/common/node/atomic-file';
import { causeInFatalReport, causeInJournal, causeOfException, UNKNOWN_CAUSE } from './crash-cause';

/** Written by Node.js when it aborts. It lists the environment, so it is deleted once it is read. */
export const FATAL_REPORT_FILE = 'fatal-error.json';

const DAY_MS = 86_400_000;
const CRASHES_MAX = 1_000;
const STACK_LENGTH_MAX = 4_000;

const crash = z.object({
  /** When the next agent noticed it. */
  atMs: z.number(),
  cause: z.string(),
  /** Within the same boot, these date it whatever happens to the clock. */
  bootId: z.string().optional(),
  sinceBootMs: z.number().optional(),
});

export type Crash = z.output<typeof crash>;

/** Its file exists from the start of an agent until it is asked to stop. */
const run = z.object({
  startedMs: z.number(),
  bootId: z.string(),
  invocationId: z.string().optional(),
  /** Set by the agent itself, if it could. */
  cause: z.string().optional(),
  /** For the local log, because not every service manager keeps the error output. */
  stack: z.string().optional(),
});

type Run = z.output<typeof run>;

export interface CrashLogDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly host: Pick<Host, 'run'>;
  readonly dataDirectory: string;
  /** Empty on a system without one. */
  readonly bootId: string;
  readonly bootedMs: number;
  /** systemd's ID of this run of the service. */
  readonly invocationId: string | undefined;
}

/** Finds out whether the previous agent of a data directory ended abnormally, and why. */
export class CrashLog {
  readonly #deps: CrashLogDeps;
  readonly #runPath: string;
  readonly #runState: StoredState<Run>;
  readonly #crashState: StoredState<Crash[]>;
  readonly #bootedNowMs: number;
  #run: Run | undefined;
  #crashes: Crash[] = [];
  /** Completes "agent started"; empty after a normal stop. */
  startNote = '';
  /** The previous agent ran in an earlier boot, and neither stopped nor recorded a crash. */
  wasInterrupted = false;

  constructor(deps: CrashLogDeps) {
    const { log, dataDirectory } = deps;
    this.#deps = deps;
    this.#bootedNowMs = deps.clock.nowMs() - (deps.clock.wallMs() - deps.bootedMs);
    this.#runPath = join(dataDirectory, 'running.json');
    this.#runState = new StoredState({ log, path: this.#runPath, form: run });
    const path = join(dataDirectory, 'crashes.json');
    this.#crashState = new StoredState({ log, path, form: z.array(crash) });
  }

  /** Judges the previous run, and marks this one as running. The caller must own the directory. */
  async begin(): Promise<void> {
    const { clock, dataDirectory, bootId, invocationId } = this.#deps;
    const reportPath = join(dataDirectory, FATAL_REPORT_FILE);
    const previous = this.#runState.read();
    const fatalCause = causeInFatalReport(reportPath);
    this.#remove(reportPath);
    this.#crashes = this.#crashState.read() ?? [];
    // In a read-only directory, an agent that was stopped could not remove its file either.
    if (previous !== undefined && this.#remove(this.#runPath))
      await this.#judge(previous, previous.cause ?? fatalCause);
    this.#run = { startedMs: clock.wallMs(), bootId, invocationId };
    this.#runState.write(this.#run);
  }

  /** Records an exception that is about to end the process. */
  noteException(error: unknown): void {
    if (this.#run === undefined) return;
    const stack = error instanceof Error ? error.stack?.slice(0, STACK_LENGTH_MAX) : undefined;
    this.#runState.write({ ...this.#run, cause: causeOfException(error), stack });
  }

  /** From now on, the end of this process is intended. */
  end(): void {
    this.#run = undefined;
    this.#remove(this.#runPath);
  }

  /** The latest crash and those in the 24 hours before it, newest first; none a day after it. */
  recent(): readonly Crash[] {
    const crashes = this.#redated();
    return Math.abs(this.#deps.clock.wallMs() - (crashes[0]?.atMs ?? 0)) < DAY_MS ? crashes : [];
  }

  #sinceBootMs(): number {
    return this.#deps.clock.nowMs() - this.#bootedNowMs;
  }

  /** The crashes with their times by the present clock. */
  #redated(): Crash[] {
    const bootedMs = this.#deps.clock.wallMs() - this.#sinceBootMs();
    return this.#crashes.map(({ atMs, cause, bootId, sinceBootMs }) => {
      const isOfThisBoot = bootId && bootId === this.#deps.bootId && sinceBootMs !== undefined;
      return { atMs: isOfThisBoot ? Math.round(bootedMs + sinceBootMs) : atMs, cause };
    });
  }

  async #judge(previous: Run, recordedCause: string | undefined): Promise<void> {
    const { clock, log, host, bootId, bootedMs } = this.#deps;
    const hasRebooted = bootId === '' ? previous.startedMs < bootedMs : previous.bootId !== bootId;
    if (hasRebooted && recordedCause === undefined) {
      this.wasInterrupted = true;
      // Where there is a boot ID, the reboot is an event of its own.
      if (bootId === '') this.startNote = ' after a reboot; the previous agent was not stopped';
      return;
    }
    const { invocationId, stack } = previous;
    const cause =
      recordedCause ??
      (invocationId === undefined ? undefined : await causeInJournal(host, invocationId)) ??
      UNKNOWN_CAUSE;
    const atMs = clock.wallMs();
    const times = this.#redated().map((each) => each.atMs);
    const earlier = this.#crashes.filter((_, at) => Math.abs(atMs - (times[at] ?? 0)) < DAY_MS);
    const latest = { atMs, cause, bootId, sinceBootMs: this.#sinceBootMs() };
    this.#crashes = [latest, ...earlier].slice(0, CRASHES_MAX);
    this.#crashState.write(this.#crashes);
    this.startNote = ` after a crash: ${cause}`;
    log.error('the previous agent crashed', { cause, ...(stack !== undefined && { stack }) });
  }

  /** @returns whether the file is gone */
  #remove(path: string): boolean {
    try {
      unlinkIfThere(path);
      return true;
    } catch (error) {
      this.#deps.log.warn('failed to remove a file', { path, reason: messageOf(error) });
      return false;
    }
  }
}
