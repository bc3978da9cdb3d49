import type { SectionSink } from '@/agent/collectors/report-sink';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { Cancel, Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { DOCUMENT_KINDS, type DocumentKind } from '@/common/protocol/node-document';
import { CheckReporter, type CheckReporterDeps } from './check-reporter';
import { DocumentReporter, type DocumentSources } from './document-reporter';
import { toReportedRuleEvent } from './rules-descriptor';

export interface ReporterDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly sink: SectionSink;
  readonly bus: AgentEvents;
  readonly sources: DocumentSources;
  readonly checks: Pick<CheckReporterDeps, 'reports' | 'report' | 'explain'>;
}

/** Minimum interval between full reports, in case the server keeps rejecting them. */
const ALL_EVERY_MS = 60_000;
const SOON_MS = 200;
/** Minimum interval between document updates during a burst of changes. */
const APART_MS = 2_000;
/** Most checks, detectors and rules have their first result by then. */
const FIRST_RESULTS_MS = 4_000;
const KINDS_WITH_RESULTS: readonly DocumentKind[] = ['detector', 'rules'];

/** Reports checks, groups and packs to the server: a full snapshot, then changes. */
export class Reporter {
  readonly #deps: ReporterDeps;
  readonly #documents: DocumentReporter;
  readonly #checks: CheckReporter;
  #reportedMs = Number.NEGATIVE_INFINITY;
  #fullReportMs = Number.NEGATIVE_INFINITY;
  #cancelStart: Cancel | undefined;
  #cancelAgain: Cancel | undefined;
  readonly #dirty = new Set<DocumentKind>();
  #cancelSoon: Cancel | undefined;
  #isStarting = false;
  #isStopped = false;

  constructor(deps: ReporterDeps) {
    this.#deps = deps;
    this.#documents = new DocumentReporter(deps);
    this.#checks = new CheckReporter({
      ...deps,
      ...deps.checks,
      isStarting: () => this.#isStarting,
    });
    const { bus, sink } = deps;
    bus.on('documentChanged', (kind) => this.#changed(kind));
    bus.on('checkChanged', (report, changes) => this.#checks.changed(report, changes));
    bus.on('rulesRan', (changes) => {
      // The server reads an event's title from the rule's document.
      if (this.#isStarting) this.#report('rules');
      sink.add('ruleEvents', ...changes.map(toReportedRuleEvent));
      this.#changed('rules');
    });
    bus.on('groupChanged', (change) => {
      sink.add('groupChanges', change);
      // The descriptors of detectors and roles depend on the node's groups.
      for (const kind of ['groups', 'detector', 'role'] as const) this.#changed(kind);
    });
  }

  /** Repeats the check statuses since a monotonic time. */
  repeatChecksSince(sinceMs: number): void {
    if (!this.#isStopped) this.#checks.repeatSince(sinceMs);
  }

  /** Sends a full report. What awaits its first result follows, so that it is stored only once. */
  start(): void {
    this.#isStarting = true;
    this.#cancelStart = this.#deps.clock.after(FIRST_RESULTS_MS, () => {
      this.#isStarting = false;
      for (const kind of KINDS_WITH_RESULTS) this.#report(kind);
      this.#checks.look();
    });
    this.#reportAll();
  }

  /** Sends a full report. */
  reportAll(): void {
    if (this.#cancelAgain !== undefined) return;
    const { clock } = this.#deps;
    const delayMs = this.#fullReportMs + ALL_EVERY_MS - clock.nowMs();
    if (delayMs <= 0) this.#reportAll();
    else this.#cancelAgain = clock.after(delayMs, () => this.#reportAll());
  }

  /** Marks a document kind as changed. A short delay batches related changes. */
  #changed(kind: DocumentKind): void {
    this.#dirty.add(kind);
    // A run of the rules can end after the reporter has stopped.
    if (this.#cancelSoon !== undefined || this.#isStopped) return;
    const { clock } = this.#deps;
    const restMs = this.#reportedMs + APART_MS - clock.nowMs();
    this.#cancelSoon = clock.after(Math.max(SOON_MS, restMs), () => this.#reportDirty());
  }

  /** Called when the active packs, and thus the checks, have changed. */
  packsChanged(): void {
    // A rollout must see at once that results are outstanding.
    this.#isStarting = false;
    for (const kind of DOCUMENT_KINDS) this.#documents.report(kind);
    this.#checks.look();
  }

  stop(): void {
    this.#isStopped = true;
    this.#isStarting = false;
    this.#cancelStart?.();
    this.#cancelAgain?.();
    this.#cancelSoon?.();
    this.#checks.stop();
  }

  #reportDirty(): void {
    this.#cancelSoon = undefined;
    this.#reportedMs = this.#deps.clock.nowMs();
    const kinds = [...this.#dirty];
    this.#dirty.clear();
    for (const kind of kinds) this.#report(kind);
  }

  #report(kind: DocumentKind): void {
    this.#documents.report(kind, this.#isStarting ? this.#awaitingResults(kind) : []);
  }

  /** The keys of the documents that would be replaced in a moment. */
  #awaitingResults(kind: DocumentKind): string[] {
    const { sources } = this.#deps;
    const isPending = ({ state }: { readonly state: string }): boolean => state === 'pending';
    if (kind === 'rules')
      return sources.rules().flatMap(({ id, rules }) => (rules.every(isPending) ? id : []));
    const detectors = kind === 'detector' ? sources.detector() : [];
    // They are stored as one set.
    return detectors.some(isPending) ? detectors.map(({ id }) => id) : [];
  }

  #reportAll(): void {
    this.#cancelAgain = undefined;
    this.#fullReportMs = this.#deps.clock.nowMs();
    this.#documents.forget();
    this.#checks.forget();
    for (const kind of DOCUMENT_KINDS) this.#report(kind);
    this.#checks.look();
  }
}
