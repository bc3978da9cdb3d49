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
  #run: Run | undefined;
  #crashes: Crash[] = [];
  /** Completes "agent started"; empty after a normal stop. */
  startNote = '';

  constructor(deps: CrashLogDeps) {
    const { log, dataDirectory } = deps;
    this.#deps = deps;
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
    const latestMs = this.#crashes[0]?.atMs ?? 0;
    return Math.abs(this.#deps.clock.wallMs() - latestMs) < DAY_MS ? this.#crashes : [];
  }

  async #judge(previous: Run, recordedCause: string | undefined): Promise<void> {
    const { clock, log, host, bootId, bootedMs } = this.#deps;
    const hasRebooted = bootId === '' ? previous.startedMs < bootedMs : previous.bootId !== bootId;
    if (hasRebooted && recordedCause === undefined) {
      this.startNote = ' after the host went down without stopping it';
      log.warn('the host went down without stopping the previous agent');
      return;
    }
    const { invocationId, stack } = previous;
    const cause =
      recordedCause ??
      (invocationId === undefined ? undefined : await causeInJournal(host, invocationId)) ??
      UNKNOWN_CAUSE;
    const atMs = clock.wallMs();
    const earlier = this.#crashes.filter((each) => Math.abs(atMs - each.atMs) < DAY_MS);
    this.#crashes = [{ atMs, cause }, ...earlier].slice(0, CRASHES_MAX);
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
