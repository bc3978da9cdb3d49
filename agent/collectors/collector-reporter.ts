import type { Clock } from '@/common/base/clock';
import type { CollectorStatus } from '@/common/fleet/collector';
import { type CollectorLifecycle, isServiceDown, type RunEnd } from './collector-lifecycle';
import type { ReportSink } from './report-sink';

interface Reported {
  readonly status: CollectorStatus;
  readonly atMs: number;
}

/** An unchanged status is resent at this interval, to update its counts and times. */
const STATUS_REPEAT_MS = 300_000;
/** The same, after a failure or a change in the number of series. */
const COUNTS_REPEAT_MS = 20_000;
const EVENT_TEXT_MAX = 1_024;

/** Reports what changed in a run. */
export class CollectorReporter {
  readonly #sink: ReportSink;
  readonly #clock: Clock;
  readonly #reported = new Map<string, Reported>();
  readonly #facts = new Map<string, string>();

  constructor(sink: ReportSink, clock: Clock) {
    this.#sink = sink;
    this.#clock = clock;
  }

  runEnded(before: CollectorStatus, life: CollectorLifecycle, { result, atMs }: RunEnd): void {
    const { status } = life;
    if (result.kind === 'data') this.#sink.samples(atMs, result.flattened.updates);
    this.#reportFacts(life);
    this.#reportStatus(status);
    this.#reportChange(before, life);
  }

  /** Sends a status even if it is unchanged. */
  status(status: CollectorStatus): void {
    this.#reported.set(status.collector, { status, atMs: this.#clock.nowMs() });
    this.#sink.status(status);
  }

  #reportStatus(status: CollectorStatus): void {
    const reported = this.#reported.get(status.collector);
    if (
      reported === undefined ||
      this.#clock.nowMs() - reported.atMs >= repeatMs(reported.status, status)
    )
      this.status(status);
  }

  /** An error keeps the previous facts. An ineligible host has none. */
  #reportFacts(life: CollectorLifecycle): void {
    const { name } = life.collector;
    const json = life.data?.factsJson ?? '';
    if (json === (this.#facts.get(name) ?? '')) return;
    this.#facts.set(name, json);
    this.#sink.facts(name, life.data?.facts ?? null);
  }

  #reportChange(before: CollectorStatus, { status, data }: CollectorLifecycle): void {
    const { collector, state, reason } = status;
    if (before.state === state) return;
    if (before.state === 'pending' && (state === 'ok' || state === 'not-eligible')) return;
    const why = reason === '' ? '' : `: ${reason.replace(/\.$/, '')}`;
    const outage =
      state === 'ok' && isServiceDown(collector, data) ? ', but its service is down' : '';
    const text = `collector ${collector} went from ${before.state} to ${state}${why}${outage}`;
    this.#sink.event({
      kind: 'collector-state',
      atMs: this.#clock.wallMs(),
      text: text.length > EVENT_TEXT_MAX ? `${text.slice(0, EVENT_TEXT_MAX - 1)}…` : text,
    });
  }
}

function repeatMs(before: CollectorStatus, now: CollectorStatus): number {
  if (before.state !== now.state || before.reason !== now.reason) return 0;
  const isSame =
    before.failures === now.failures &&
    before.seriesCount === now.seriesCount &&
    before.fix === now.fix;
  return isSame ? STATUS_REPEAT_MS : COUNTS_REPEAT_MS;
}
