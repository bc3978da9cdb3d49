import type { Clock } from '@/common/base/clock';
import type { CollectorStatus } from '@/common/fleet/collector';
import type { CollectorLifecycle, RunEnd } from './collector-lifecycle';
import type { ReportSink } from './report-sink';

interface Reported {
  readonly state: string;
  readonly reason: string;
  readonly intervalMs: number;
  readonly atMs: number;
}

/** An unchanged status is resent at this interval, to update its counts and times. */
const STATUS_REPEAT_MS = 20_000;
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
    this.#reportChange(before, status);
  }

  /** Sends a status even if it is unchanged. */
  status(status: CollectorStatus): void {
    const { collector, state, reason, intervalMs } = status;
    this.#reported.set(collector, { state, reason, intervalMs, atMs: this.#clock.nowMs() });
    this.#sink.status(status);
  }

  #reportStatus(status: CollectorStatus): void {
    const reported = this.#reported.get(status.collector);
    const isChanged =
      reported === undefined ||
      reported.state !== status.state ||
      reported.reason !== status.reason ||
      this.#clock.nowMs() - reported.atMs >= STATUS_REPEAT_MS;
    if (isChanged) this.status(status);
  }

  /** An error keeps the previous facts. An ineligible host has none. */
  #reportFacts(life: CollectorLifecycle): void {
    const { name } = life.collector;
    const json = life.data?.factsJson ?? '';
    if (json === (this.#facts.get(name) ?? '')) return;
    this.#facts.set(name, json);
    this.#sink.facts(name, life.data?.facts ?? null);
  }

  #reportChange(before: CollectorStatus, { collector, state, reason }: CollectorStatus): void {
    if (before.state === state) return;
    if (before.state === 'pending' && (state === 'ok' || state === 'not-eligible')) return;
    const why = reason === '' ? '' : `: ${reason.replace(/\.$/, '')}`;
    const text = `collector ${collector} went from ${before.state} to ${state}${why}`;
    this.#sink.event({
      kind: 'collector-state',
      atMs: this.#clock.wallMs(),
      text: text.length > EVENT_TEXT_MAX ? `${text.slice(0, EVENT_TEXT_MAX - 1)}…` : text,
    });
  }
}
