import { isLogAllowed } from '@/agent/cluster/exec/read-log';
import type { Host } from '@/agent/collectors/host';
import type { SectionSink } from '@/agent/collectors/report-sink';
import type { AgentConfig } from '@/agent/config/config';
import { RunSlots } from '@/agent/monitoring/checks/run-slots';
import type { Clock } from '@/common/base/clock';
import { clipped } from '@/common/base/text';
import {
  EVIDENCE_LIMITS,
  type EvidenceLog,
  topProcesses,
} from '@/common/monitoring/check-evidence';
import type { CheckHistoryEntry, CheckReport } from '@/common/monitoring/check-report';

interface Lines {
  readonly source: string;
  readonly lines: readonly string[];
}

export interface EvidenceReporterDeps {
  readonly clock: Clock;
  readonly host: Pick<Host, 'run'>;
  readonly config: Pick<AgentConfig, 'logs' | 'answers'>;
  readonly sink: SectionSink<'checkEvidence'>;
  /** The collectors that a check reads. */
  readonly collectorsOf: (check: string) => ReadonlySet<string> | undefined;
  readonly processFacts: () => unknown;
  /** The lines behind a log alert. */
  readonly matchedLines: (check: string) => Lines | undefined;
}

/** Top processes explain the checks that read one of these. */
const LOAD_COLLECTORS = ['cpustats', 'loadaverage', 'memory', 'processes'];
const UNIT = /\.(service|socket|timer|mount|path|swap)$/;
const CAPTURES_MAX = 20;
const CAPTURES_WINDOW_MS = 600_000;
const JOURNAL_TIMEOUT_MS = 5_000;

/** Captures top processes and allowed log lines at a failure, before they are gone. */
export class EvidenceReporter {
  readonly #deps: EvidenceReporterDeps;
  readonly #journalReads = new RunSlots(1);
  readonly #stop = new AbortController();
  #capturedMs: readonly number[] = [];

  constructor(deps: EvidenceReporterDeps) {
    this.#deps = deps;
  }

  async changed(
    { items = [], traits }: Pick<CheckReport, 'items' | 'traits'>,
    events: readonly CheckHistoryEntry[],
  ): Promise<void> {
    const failures = events
      .filter(
        (event) =>
          event.kind === 'state' &&
          (event.to === 'critical' || (event.to === 'warning' && event.from !== 'critical')),
      )
      .filter(({ item }) => item !== undefined || items.length === 0);
    const ofService = traits?.service === undefined ? undefined : traits.units;
    await Promise.all(failures.map((event) => this.#capture(event, ofService)));
  }

  stop(): void {
    this.#stop.abort();
  }

  /** @param ofService the units of the service whose availability the check reports */
  async #capture(
    { atMs, check, item }: CheckHistoryEntry,
    ofService?: readonly string[],
  ): Promise<void> {
    const { collectorsOf, processFacts, sink } = this.#deps;
    const collectors = collectorsOf(check);
    const isAboutLoad = LOAD_COLLECTORS.some((name) => collectors?.has(name));
    const processes = isAboutLoad ? (topProcesses.safeParse(processFacts()).data ?? null) : null;
    const readLines = this.#logReader(check, ofService ?? [item ?? ''].filter(isUnit));
    if ((processes === null && readLines === undefined) || !this.#takeTurn()) return;
    const log = bounded(await readLines?.());
    if (this.#stop.signal.aborted || (processes === null && log === null)) return;
    sink.add('checkEvidence', { atMs, check, item: item ?? null, processes, log });
  }

  /** @returns undefined unless the server could also read this log on demand */
  #logReader(check: string, candidates: readonly string[]): (() => Promise<Lines>) | undefined {
    const { config, matchedLines } = this.#deps;
    if (config.answers !== 'all') return undefined;
    const matched = matchedLines(check);
    if (matched !== undefined) return async () => matched;
    const units = candidates.filter(
      (unit) => !unit.endsWith('@') && isLogAllowed(unit, config.logs),
    );
    return units.length === 0
      ? undefined
      : () => this.#journalReads.run(() => this.#readJournal(units));
  }

  async #readJournal(units: readonly string[]): Promise<Lines> {
    const exit = await this.#deps.host.run(
      [
        'journalctl',
        '--no-pager',
        '--quiet',
        '--output=short-iso',
        `--lines=${EVIDENCE_LIMITS.lines}`,
        ...units.map((unit) => `--unit=${unit}`),
      ],
      { timeoutMs: JOURNAL_TIMEOUT_MS, signal: this.#stop.signal },
    );
    return {
      source: units.join(', '),
      lines: 'stdout' in exit ? exit.stdout.split('\n').filter(Boolean) : [],
    };
  }

  #takeTurn(): boolean {
    const nowMs = this.#deps.clock.nowMs();
    const recent = this.#capturedMs.filter((atMs) => atMs > nowMs - CAPTURES_WINDOW_MS);
    if (recent.length >= CAPTURES_MAX) return false;
    this.#capturedMs = [...recent, nowMs];
    return true;
  }
}

function bounded(log: Lines | undefined): EvidenceLog | null {
  if (log === undefined || log.lines.length === 0) return null;
  const { lines, lineLength, sourceLength } = EVIDENCE_LIMITS;
  return {
    source: clipped(log.source, sourceLength),
    lines: log.lines.slice(-lines).map((line) => clipped(line, lineLength)),
  };
}

function isUnit(item: string): boolean {
  return UNIT.test(item) && !item.startsWith('/');
}
