import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { Report } from '@/common/protocol/report';
import type { Outbox } from './outbox/outbox';
import { Pause } from './pause';
import type { RepeatGuard } from './repeat-guard';
import type { ReportSender } from './report-sender';

const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 5_000;

/**
 * A report is deferred after three connections have closed with it in flight. It is usually not the
 * cause, and the next connection may last months, so it is retried when nothing else is waiting.
 */
const ASIDE_MS_MAX = 60_000;

export interface BacklogLaneOptions {
  readonly sender: ReportSender;
  readonly outbox: Outbox;
  readonly guard: RepeatGuard;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** There is nothing left to send. */
  readonly onDrained: () => void;
}

/** Sends the outbox oldest first, one report at a time, so that live reports are not delayed. */
export class BacklogLane {
  readonly #options: BacklogLaneOptions;
  readonly #pause: Pause;
  #aside: Report[] = [];
  #againAtMs = Number.POSITIVE_INFINITY;
  #open = true;

  constructor(options: BacklogLaneOptions) {
    this.#options = options;
    this.#pause = new Pause(options.clock);
  }

  /** Resolves after `close`, or when the connection has ended. */
  async run(): Promise<void> {
    while (this.#open) {
      const report = this.#next();
      if (report === 'unreadable') await this.#pause.forMs(PAUSE_MS_MAX);
      else if (report === undefined) await this.#rest();
      else await this.#send(report);
    }
    this.#takeUpAside();
  }

  /** Call when a report is left to the backlog. */
  wake(): void {
    this.#pause.endIfIdle();
  }

  close(): void {
    this.#open = false;
    this.#pause.end();
  }

  #next(): Report | 'unreadable' | undefined {
    try {
      return this.#options.outbox.oldest();
    } catch (error) {
      this.#options.log.warn('failed to read the outbox', { reason: messageOf(error) });
      return 'unreadable';
    }
  }

  async #rest(): Promise<void> {
    const { onDrained, clock, guard } = this.#options;
    onDrained();
    await this.#pause.untilWoken(this.#againAtMs - clock.nowMs());
    if (clock.nowMs() < this.#againAtMs) return;
    this.#takeUpAside();
    guard.allowOnce();
  }

  #leaveAside(report: Report): void {
    const { outbox, clock, random } = this.#options;
    outbox.hold(report);
    if (this.#aside.length === 0) {
      this.#againAtMs = clock.nowMs() + random.next() * ASIDE_MS_MAX;
    }
    this.#aside.push(report);
  }

  #takeUpAside(): void {
    for (const report of this.#aside) this.#options.outbox.release(report);
    this.#aside = [];
    this.#againAtMs = Number.POSITIVE_INFINITY;
  }

  async #send(report: Report): Promise<void> {
    const { sender, guard, random } = this.#options;
    if (!guard.mayTry(report)) return this.#leaveAside(report);
    const kind = await sender.send(report).catch(() => 'ended' as const);
    if (kind === 'ended') {
      this.#open = false;
      return;
    }
    if (kind !== 'failed') guard.passed();
    if (kind === 'taken' || kind === 'refused') return;
    await this.#pause.forMs(PAUSE_MS_MIN + random.next() * (PAUSE_MS_MAX - PAUSE_MS_MIN));
  }
}
