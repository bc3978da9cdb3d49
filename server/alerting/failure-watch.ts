import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
import { CATCH_UP_MS } from '@/common/alerting/engine/symptoms';
import { Job } from '@/common/base/job';
import type { Claim } from '@/server/platform/jobs/claims';
import { FailureNotifier, type FailureNotifierDeps } from './failure-notifier';
import { findOwnDiskKey } from './own-disk-queries';
import { failureCondition, type ServerFailure } from './server-failure';
import { WriteProbe } from './write-probe';

export interface FailureWatchDeps extends FailureNotifierDeps {
  readonly claim: Claim;
  /** The server's data directory. */
  readonly directory?: string;
  /** Why the last evaluation of alerts failed, if it did. */
  readonly evaluationError: () => string | undefined;
}

const ROUND_MS = 10_000;
/** Outlasts a database restart and the longest transaction. Rounds are not counted in a stall. */
const FAILED_ROUNDS_MIN = 7;
const PREPARE_EVERY_MS = 300_000;
/** The server's own alert has no reminders, so the disk's alert follows after this time. */
const COVERS_MS_MAX = 3_600_000;
const MIB = 1024 * 1024;

/** Detects that this server runs but cannot alert. Its rounds never wait for the database. */
export class FailureWatch {
  readonly #deps: FailureWatchDeps;
  readonly #notifier: FailureNotifier;
  readonly #probe: WriteProbe;
  readonly #rounds: Job;
  readonly #preparing: Job;
  readonly #storing: Job;
  #failedRounds = 0;
  #sinceMs = 0;
  #diskKey: string | undefined;
  #covered: Required<CoveredAlert> | undefined;
  #confirmed: ServerFailure | undefined;
  /** Healthy rounds without the claim. A claim lapses just before a failure shows. */
  #standbyRounds = Number.POSITIVE_INFINITY;

  constructor(deps: FailureWatchDeps) {
    const { clock, log } = deps;
    this.#deps = deps;
    this.#notifier = new FailureNotifier(deps);
    this.#probe = new WriteProbe(deps.database);
    const job = (pauseMs: number, run: () => Promise<void>): Job =>
      new Job({
        clock,
        pauseMs,
        run,
        onError: (reason) => log.warn('failed to watch the server', { reason }),
      });
    this.#rounds = job(ROUND_MS, () => this.#round());
    this.#preparing = job(PREPARE_EVERY_MS, () => this.#prepare());
    this.#storing = job(Number.POSITIVE_INFINITY, () => this.#notifier.store());
  }

  /** Whether reports are rejected, so that stored statuses are outdated and agents notify. */
  get isStorageFailing(): boolean {
    return this.#deps.database.health().full || this.#confirmed?.cause === 'database';
  }

  get hasNotified(): boolean {
    return this.#notifier.hasNotified;
  }

  /** The agent's alert about the full disk that the server has notified, until it could have ended too. */
  get covered(): Required<CoveredAlert> | undefined {
    const isCurrent = (this.#covered?.untilMs ?? 0) > this.#deps.clock.wallMs();
    return isCurrent ? this.#covered : undefined;
  }

  start(): void {
    this.#preparing.wakeWithin(0);
    this.#rounds.start();
    void this.#followSettings();
  }

  async stop(): Promise<void> {
    await this.#rounds.stop();
    await this.#notifier.end();
    void this.#storing.wake();
    await this.#storing.idle();
    await Promise.all([this.#preparing.stop(), this.#storing.stop()]);
  }

  async #prepare(): Promise<void> {
    const { database, directory } = this.#deps;
    await this.#notifier.prepare();
    if (directory !== undefined) this.#diskKey = await findOwnDiskKey(database, directory);
  }

  #coverDisk(): void {
    if (this.#diskKey === undefined) return;
    const untilMs = Math.min(
      this.#deps.clock.wallMs() + CATCH_UP_MS,
      this.#sinceMs + COVERS_MS_MAX,
    );
    this.#covered = { key: this.#diskKey, channelIds: this.#notifier.notifiedChannelIds, untilMs };
  }

  async #followSettings(): Promise<void> {
    const { bus } = this.#deps;
    for await (const _ of bus.follow(
      'alerts',
      this.#rounds.signal,
      (one) => one.what === 'settings',
    ))
      this.#preparing.wakeWithin(1_000);
  }

  async #round(): Promise<void> {
    const { claim, clock, source } = this.#deps;
    const failure = this.#findFailure();
    if (this.#failedRounds === 0) this.#sinceMs = clock.wallMs();
    this.#failedRounds = failure === undefined ? 0 : this.#failedRounds + 1;
    if (claim.isHeld) this.#standbyRounds = 0;
    else if (failure === undefined) this.#standbyRounds += 1;
    const isConfirmed = failure?.cause === 'disk' || this.#failedRounds >= FAILED_ROUNDS_MIN;
    this.#confirmed = isConfirmed ? failure : undefined;
    if (failure === undefined) await this.#notifier.end();
    else if (isConfirmed && this.#standbyRounds <= 2)
      this.#notifier.notify(failureCondition(failure, source.name, this.#sinceMs));
    if (failure?.cause === 'disk') this.#coverDisk();
    if (failure?.cause !== 'database') this.#storing.wakeWithin(1_000);
  }

  #findFailure(): ServerFailure | undefined {
    const { database, evaluationError } = this.#deps;
    const { full, freeBytes } = database.health();
    if (full) {
      const detail = `Its data directory has ${Math.floor((freeBytes ?? 0) / MIB)} MiB free; it resumes at 288 MiB`;
      return { cause: 'disk', detail };
    }
    const writeError = this.#probe.poll();
    if (writeError !== undefined) return { cause: 'database', detail: writeError };
    const detail = evaluationError();
    return detail === undefined ? undefined : { cause: 'evaluation', detail };
  }
}
