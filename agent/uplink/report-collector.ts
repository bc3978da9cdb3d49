import type { ReportSink, Sample, SectionSink } from '@/agent/collectors/report-sink';
import type { Cancel, Clock } from '@/common/base/clock';
import type { FactValue } from '@/common/base/fact';
import type { Log } from '@/common/base/log';
import type { SeriesDescription } from '@/common/base/metric';
import type { CollectorStatus } from '@/common/fleet/collector';
import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import type { AgentEvent } from '@/common/fleet/timeline';
import type { Report } from '@/common/protocol/report';
import {
  FACTS_LENGTH_MAX,
  SECTIONS,
  type SectionItems,
  type SectionName,
} from '@/common/protocol/report-sections';
import type { EpochState } from './epoch-state';
import type { AnnouncedSeries } from './outbox/series-file';
import { ReportDraft } from './report-draft';

/** Data that a collector tick produces within this window goes into one report. */
export const CLOSE_DELAY_MS = 1_000;
/**
 * Check and member events are batched only with each other, without waiting for the rest of the
 * tick.
 */
const PROMPT_DELAY_MS = 100;
const TEXT_LENGTH_MAX = 1_024;

export interface ReportCollectorOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly epoch: EpochState;
  /** The epoch that follows one whose slots are used up. */
  readonly nextEpoch: () => EpochState;
  readonly appliedRevision: () => number;
  /** Whether an empty report would serve as a heartbeat. */
  readonly isReceived: () => boolean;
  /** @param series the series that first appear in this report */
  readonly onReport: (report: Report, series: readonly AnnouncedSeries[]) => void;
}

/** Batches the agent's data into numbered reports. */
export class ReportCollector implements ReportSink, SectionSink {
  readonly #options: ReportCollectorOptions;
  #epoch: EpochState;
  #draft = new ReportDraft();
  readonly #unfit = new WeakSet<SeriesDescription>();
  #cancelClose: Cancel | undefined;
  #closeMs = 0;
  #cancelIdle: Cancel | undefined;
  #stopped = false;

  constructor(options: ReportCollectorOptions) {
    this.#options = options;
    this.#epoch = options.epoch;
  }

  start(): void {
    this.#armIdle();
  }

  /** Closes the current report. Later data is dropped. */
  stop(): void {
    if (!this.#draft.isEmpty) this.close();
    this.#stopped = true;
    this.#cancelIdle?.();
  }

  samples(atMs: number, samples: readonly Sample[]): void {
    for (const { series, value, atMs: ownMs = atMs } of samples) {
      if (!Number.isFinite(value)) continue;
      const slot = this.#slotOf(series);
      if (slot !== undefined) this.#room().sample(ownMs, slot, value);
    }
    this.#armClose();
  }

  status(status: CollectorStatus): void {
    this.add('statuses', status);
  }

  facts(collector: string, facts: FactValue): void {
    const json = facts === null ? '' : JSON.stringify(facts);
    const fits = json.length <= FACTS_LENGTH_MAX;
    if (!fits) {
      this.#options.log.warn('facts too long, not sent', { collector, length: json.length });
    }
    this.add('facts', { collector, json: fits ? json : '' });
  }

  event(event: AgentEvent): void {
    this.add('events', { ...event, text: event.text.slice(0, TEXT_LENGTH_MAX) });
  }

  add<Name extends SectionName>(section: Name, ...items: readonly SectionItems[Name][]): void {
    if (items.length === 0) return;
    if (section === 'documents') this.#keepTogether(section, items);
    for (const item of items) this.#room().add(section, item);
    const isPrompt = items.some((item) => SECTIONS[section].isPrompt?.(item));
    this.#armClose(isPrompt ? PROMPT_DELAY_MS : CLOSE_DELAY_MS);
  }

  /** Numbers and emits the current report, even if it is empty. */
  close(): void {
    this.#cancelClose?.();
    this.#cancelClose = undefined;
    if (this.#stopped) return;
    const report = this.#draft.close({
      epoch: this.#epoch.epoch,
      sequence: this.#epoch.nextSequence(),
      atMs: this.#options.clock.wallMs(),
      appliedRevision: this.#options.appliedRevision(),
    });
    this.#draft = new ReportDraft();
    this.#armIdle();
    this.#options.onReport(report, this.#epoch.takeNewSeries());
  }

  /** Once the slots of an epoch are used up, which takes 100,000 series, the next one begins. */
  #slotOf(series: SeriesDescription): number | undefined {
    const slot = this.#epoch.slots.slotOf(series);
    if (typeof slot === 'number') return slot;
    if (slot === 'full') {
      if (!this.#draft.isEmpty) this.close();
      this.#epoch = this.#options.nextEpoch();
      return this.#slotOf(series);
    }
    if (!this.#unfit.has(series)) {
      this.#options.log.warn('series not sent: name or label too long', { path: series.path });
    }
    this.#unfit.add(series);
    return undefined;
  }

  /** The server stores a kind of document once for all nodes only if it arrives in one report. */
  #keepTogether<Name extends SectionName>(name: Name, items: readonly SectionItems[Name][]): void {
    if (items.length < 2 || this.#draft.hasRoom(name, items)) return;
    if (new ReportDraft().hasRoom(name, items)) this.close();
  }

  #room(): ReportDraft {
    if (this.#draft.isFull) this.close();
    return this.#draft;
  }

  #armClose(delayMs = CLOSE_DELAY_MS): void {
    if (this.#stopped || this.#draft.isEmpty) return;
    const { clock } = this.#options;
    const dueMs = clock.nowMs() + delayMs;
    if (this.#cancelClose !== undefined && this.#closeMs <= dueMs) return;
    this.#cancelClose?.();
    this.#closeMs = dueMs;
    this.#cancelClose = clock.after(delayMs, () => this.close());
  }

  #armIdle(): void {
    this.#cancelIdle?.();
    this.#cancelIdle = this.#options.clock.after(REPORT_INTERVAL_MS, () => {
      if (this.#options.isReceived() || !this.#draft.isEmpty) this.close();
      else this.#armIdle();
    });
  }
}
