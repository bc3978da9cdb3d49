import type { FactValue } from '@/common/base/fact';
import type { SeriesDescription } from '@/common/base/metric';
import type { CollectorStatus } from '@/common/fleet/collector';
import type { AgentEvent } from '@/common/fleet/timeline';
import type { SectionItems, SectionName } from '@/common/protocol/report-sections';

/** A number of one series. The same series has the same description object from run to run. */
export interface Sample {
  readonly series: SeriesDescription;
  readonly value: number;
  /** Wall-clock time of the measurement, if more precise than the run's. */
  readonly atMs?: number;
}

/** Where what the agent learns goes; the uplink keeps it until the server has it. */
export interface ReportSink {
  /** @param atMs wall clock of the wake-up whose run gave them */
  samples(atMs: number, samples: readonly Sample[]): void;
  status(status: CollectorStatus): void;
  /** The facts of a collector, whole, when they changed; `null` when it has none any more. */
  facts(collector: string, facts: FactValue): void;
  event(event: AgentEvent): void;
}

/** Adds items to a section of the next report. */
export interface SectionSink<Names extends SectionName = SectionName> {
  add<Name extends Names>(section: Name, ...items: readonly SectionItems[Name][]): void;
}
