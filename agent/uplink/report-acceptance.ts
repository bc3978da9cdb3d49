import type { Clock } from '@/common/base/clock';
import type { AppError } from '@/common/base/errors';
import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import type { Report } from '@/common/protocol/report';
import type { ReportResponse } from './server-link';
import type { Rejection } from './uplink-status';

/** While reports are accepted this often, a rejection concerns only its own report. */
const ACCEPTING_MS = 1.5 * REPORT_INTERVAL_MS;

/** Tracks whether the server accepts reports, across connections. */
export class ReportAcceptance {
  /** Called when reports are accepted again, with the monotonic time of the previous one. */
  onResumed: (acceptedMs: number) => void = () => undefined;
  readonly #clock: Clock;
  readonly #rejectedChecks = new Map<string, string>();
  #acceptedMs: number;
  #hasEarlierRun = false;
  #rejection: Rejection | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#acceptedMs = clock.nowMs();
  }

  /** Set while no report is accepted. A new connection alone does not clear it. */
  get rejection(): Rejection | undefined {
    return this.#isAccepting ? undefined : this.#rejection;
  }

  /** The checks whose status the server cannot store although it accepts other reports, with its error. */
  get rejectedChecks(): ReadonlyMap<string, string> {
    return this.#isAccepting ? this.#rejectedChecks : new Map();
  }

  noteResponse(
    { checks }: Report,
    { kind, reason, reasonCode = '', covered }: ReportResponse,
  ): void {
    if (kind !== 'taken') {
      this.#rejection = {
        text: reason,
        code: reasonCode,
        hasResponded: true,
        ...(covered && { covered }),
      };
      if (kind !== 'busy') for (const { check } of checks) this.#rejectedChecks.set(check, reason);
      return;
    }
    for (const { check } of checks) this.#rejectedChecks.delete(check);
    const [wasAccepting, previousMs] = [this.#isAccepting, this.#acceptedMs];
    this.#acceptedMs = this.#clock.nowMs();
    this.#rejection = undefined;
    if (!wasAccepting) this.onResumed(previousMs);
  }

  /** The first statuses of this run may wait behind the reports of an earlier one, however long that takes. */
  noteEarlierRun(): void {
    if (!this.#hasEarlierRun) this.onResumed(Number.NEGATIVE_INFINITY);
    this.#hasEarlierRun = true;
  }

  /** Records the end of a connection or of an attempt to connect. */
  noteEnd({ message, reasonCode = '' }: AppError): void {
    this.#rejection = { text: message, code: reasonCode, hasResponded: reasonCode !== '' };
  }

  get #isAccepting(): boolean {
    return this.#clock.nowMs() - this.#acceptedMs < ACCEPTING_MS;
  }
}
