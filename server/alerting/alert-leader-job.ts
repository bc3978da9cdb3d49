import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { AlertDispatcher, type AlertDispatcherDeps } from './alert-dispatcher';
import type { Listening } from './condition-feed';
import { NotifierReturn } from './fallback/notifier-return';
import { PendingEvents, WATCHED_EVENTS } from './pending-events';

export interface AlertLeaderJobDeps extends AlertDispatcherDeps {
  readonly log: Log;
  /** Called when notifications are queued. */
  readonly onMessages: () => void;
  /** While reports are rejected, stored statuses are outdated and agents notify. */
  readonly isSuspended?: () => boolean;
}

/** Polled, because nodes become stale without an event. */
const ROUND_MS = 2_000;
/** Batches changes into one evaluation. */
const BATCH_DELAY_MS = 50;
/** After a longer gap between rounds, reports may have been missed too. */
const STALL_MS = 15_000;
/** An evaluation that stalled must not suspend alerting for as long again. */
const PAUSE_MS_MAX = 10_000;

/** Runs alerting, from reports to the notification queue, on the server that holds the claim. */
export class AlertLeaderJob {
  readonly #deps: AlertLeaderJobDeps;
  readonly #job: Job;
  #dispatcher: AlertDispatcher | undefined;
  readonly #pending = new PendingEvents();
  #notifiers: NotifierReturn;
  /** When evaluation was suspended, until it has resumed. */
  #suspendedMs: number | undefined;
  #error: string | undefined;
  /** Since when reports have arrived, while waiting for fallback notifiers. */
  #listening: Listening | undefined;
  #lookedMs: number;
  /** The duration of the last evaluation, up to a limit, which is the pause before the next. */
  #spentMs = 0;

  constructor(deps: AlertLeaderJobDeps) {
    this.#deps = deps;
    this.#lookedMs = deps.clock.nowMs();
    this.#notifiers = new NotifierReturn(deps.database, deps.clock);
    this.#job = new Job({ clock: deps.clock, pauseMs: ROUND_MS, run: () => this.#look() });
  }

  /** Null while this server is not the leader. */
  get lookedMs(): number | null {
    return this.#dispatcher === undefined ? null : this.#lookedMs;
  }

  /** Why the last evaluation failed, if it did. */
  get error(): string | undefined {
    return this.#error;
  }

  /** Whether alerts have been evaluated with the node's current status. */
  isCurrent(nodeId: string): boolean {
    return this.#dispatcher?.isCurrent(nodeId) ?? false;
  }

  start(): void {
    void this.#follow();
    this.#job.wakeWithin(0);
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  async #follow(): Promise<void> {
    for await (const events of this.#deps.bus.follow(WATCHED_EVENTS, this.#job.signal)) {
      const reasons = events.filter((event) => this.#pending.receive(event));
      if (reasons.length > 0) this.#job.wakeWithin(Math.max(BATCH_DELAY_MS, this.#spentMs));
    }
  }

  /** @returns the pause before the next evaluation, which also applies after a failure */
  async #look(): Promise<number> {
    const { clock, log } = this.#deps;
    const startMs = clock.nowMs();
    try {
      if (this.#deps.isSuspended?.()) this.#suspend();
      else if (this.#deps.claim.isHeld) await this.#round(startMs);
      else this.#dispatcher = undefined;
      this.#error = undefined;
    } catch (error) {
      this.#error = messageOf(error);
      // Its state has diverged from the database, from which the next dispatcher resumes.
      this.#dispatcher = undefined;
      log.warn('failed to evaluate alerts', { reason: messageOf(error) });
    }
    this.#spentMs = Math.min(clock.nowMs() - startMs, PAUSE_MS_MAX);
    const nextMs = this.#dispatcher?.nextMs ?? Number.POSITIVE_INFINITY;
    const restMs = Math.min(ROUND_MS, nextMs - clock.wallMs());
    return Math.max(BATCH_DELAY_MS, this.#spentMs, restMs);
  }

  /** It resumes as after a restart: nodes get time to report, and notifiers to upload their logs. */
  #suspend(): void {
    const { database, clock } = this.#deps;
    this.#dispatcher = undefined;
    this.#listening = undefined;
    this.#suspendedMs ??= clock.wallMs();
    this.#notifiers = new NotifierReturn(database, clock, this.#suspendedMs);
  }

  async #round(nowMs: number): Promise<void> {
    if (this.#dispatcher === undefined && !(await this.#notifiers.isOver())) {
      this.#listening ??= { nowMs, wallMs: this.#deps.clock.wallMs() };
      return;
    }
    const before = this.#pending.consumeFallbackLog() ? undefined : this.#dispatcher;
    const isNew = before === undefined;
    const dispatcher =
      before ??
      (await AlertDispatcher.open(this.#deps, this.#dispatcher?.listening ?? this.#listening));
    this.#dispatcher = dispatcher;
    this.#suspendedMs = undefined;
    this.#listening = undefined;
    if (!isNew && nowMs - this.#lookedMs > STALL_MS) dispatcher.restartGracePeriod();
    const isAll = isNew || this.#pending.isAll;
    const events = this.#pending.take(nowMs);
    const found = isAll ? { ...events, ...(await dispatcher.everything()) } : events;
    if (await dispatcher.evaluate(found)) this.#deps.onMessages();
    this.#lookedMs = this.#deps.clock.nowMs();
  }
}
