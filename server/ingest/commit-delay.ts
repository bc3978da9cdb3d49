import type { Cancel, Clock } from '@/common/base/clock';
import { SECOND_MS } from '@/common/base/duration';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import { type CheckedReport, hasEvents } from './checked-report';

/** Well below the 750 ms after which an agent fsyncs unacknowledged reports. */
const DELAY_MS = 400;
/** The batch size that commits immediately. */
const ENOUGH = 64;
/** Minimum nodes reporting within a second for a delay to be worthwhile. */
const SIBLINGS = 30;

/**
 * Group commit, like PostgreSQL's `commit_delay` and `commit_siblings`. A transaction costs as much
 * as twenty reports, so one per report would starve pages. Small fleets, events and backlogs are
 * not delayed.
 */
export class CommitDelay {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  readonly #siblings = new Set<string>();
  #second = 0;
  #wasBusy = false;
  #waiting = 0;
  #cancel: Cancel | undefined;

  /** @param onDue called when the batch should be committed */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  add(checked: CheckedReport): void {
    this.#waiting += 1;
    if (this.#isBusy(checked.nodeId) && this.#waiting < ENOUGH && this.#isRoutine(checked)) {
      this.#cancel ??= this.#clock.after(DELAY_MS, () => this.end());
    } else this.end();
  }

  /** Ends the delay. */
  end(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#waiting = 0;
    this.#onDue();
  }

  #isBusy(nodeId: string): boolean {
    const second = Math.floor(this.#clock.nowMs() / SECOND_MS);
    if (second !== this.#second) {
      this.#wasBusy = second === this.#second + 1 && this.#siblings.size >= SIBLINGS;
      this.#siblings.clear();
      this.#second = second;
    }
    this.#siblings.add(nodeId);
    return this.#wasBusy;
  }

  #isRoutine({ report }: CheckedReport): boolean {
    const { atMs } = report.frames[0] ?? report;
    return this.#clock.wallMs() - atMs < STALE_AFTER_MS && !hasEvents(report);
  }
}
