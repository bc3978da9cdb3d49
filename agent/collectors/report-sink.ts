import type { FactValue } from '@/common/base/fact';
import type { SeriesDescription } from '@/common/base/metric';
import type { CollectorStatus } from '@/common/fleet/collector';
import type { AgentEvent } from '@/common/fleet/timeline';
import type { SectionItems, SectionName } from '@/common/protocol/report-sections';

/** One value of a series. A series has the same description object across runs. */
export interface Sample {
  readonly series: SeriesDescription;
  readonly value: number;
  /** Wall-clock time of the measurement, if more precise than the run's. */
  readonly atMs?: number;
}

/** Receives collected data. The uplink keeps it until the server acknowledges it. */
export interface ReportSink {
  /** @param atMs the wall-clock time of the run's wake-up */
  samples(atMs: number, samples: readonly Sample[]): void;
  status(status: CollectorStatus): void;
  /** A collector's complete facts after a change; `null` if it no longer has any. */
  facts(collector: string, facts: FactValue): void;
  event(event: AgentEvent): void;
}

/** Adds items to a section of the next report. */
export interface SectionSink<Names extends SectionName = SectionName> {
  add<Name extends Names>(section: Name, ...items: readonly SectionItems[Name][]): void;
}
