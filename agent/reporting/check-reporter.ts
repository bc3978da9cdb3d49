import type { SectionSink } from '@/agent/collectors/report-sink';
import { isProblem } from '@/common/base/check-state';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type {
  CheckExplanation,
  CheckHistoryEntry,
  CheckReport,
} from '@/common/monitoring/check-report';
import {
  CHECK_REASON_LENGTH,
  pickCheckStatus,
  type ReportedCheckStatus,
} from '@/common/monitoring/check-status';
import { explanationJson } from './explanation-json';

export interface CheckReporterDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly sink: SectionSink<'checks' | 'checkEvents'>;
  /** While true, a check is not reported until it has a result or does not apply. */
  readonly isStarting?: () => boolean;
  readonly reports: () => readonly CheckReport[];
  /** @throws {AppError} NOT_FOUND */
  readonly report: (id: string) => CheckReport;
  readonly explain: (id: string) => Promise<CheckExplanation>;
}

interface Reported {
  /** Digest of the fields that are reported immediately. */
  readonly signature: string;
  readonly text: string;
  readonly atMs: number;
}

interface Why {
  /** Identifies the reported problem. */
  readonly problem: string;
  json: string;
}

/** Reporting intervals for output-only changes: in general, and of a passing check's figures. */
const TEXT_INTERVAL_MS = 60_000;
const OK_FIGURES_INTERVAL_MS = 300_000;
/** A status from just before the last accepted report may have been in the next one. */
const IN_FLIGHT_MS = 2_000;

/**
 * Reports state changes immediately and output changes periodically. Unchanged checks cost nothing.
 */
export class CheckReporter {
  readonly #deps: CheckReporterDeps;
  readonly #reported = new Map<string, Reported>();
  /** When each output change is due. */
  readonly #dueMs = new Map<string, number>();
  readonly #why = new Map<string, Why>();
  #cancel: Cancel | undefined;
  #armedMs = Number.POSITIVE_INFINITY;
  /** One check is reported at once, because the server shows a node without any as healthy. */
  #hasApplicable = false;

  constructor(deps: CheckReporterDeps) {
    this.#deps = deps;
  }

  /** Forgets what was reported. */
  forget(): void {
    this.#reported.clear();
  }

  /** Repeats the statuses that may be waiting in the backlog, so that they overtake it. */
  repeatSince(sinceMs: number): void {
    for (const report of this.#deps.reports()) {
      const atMs = this.#reported.get(report.id)?.atMs;
      if (atMs !== undefined && atMs >= sinceMs - IN_FLIGHT_MS) this.#report(report, []);
    }
  }

  /** Scans all checks for unreported ones. */
  look(): void {
    const present = this.#deps.reports();
    const ids = new Set(present.map(({ id }) => id));
    for (const id of this.#reported.keys()) if (!ids.has(id)) this.#drop(id);
    for (const report of present) this.changed(report, []);
  }

  /**
   * Called when a check has run, become stale or is not applicable to this node.
   * @param report the current status
   * @param events the resulting events, excluding attempts
   */
  changed(report: CheckReport, events: readonly CheckHistoryEntry[]): void {
    const { id } = report;
    const reported = this.#reported.get(id);
    const isUndecided = report.state === 'pending' && report.applies && report.soft === null;
    const canWait = isUndecided && !reported && events.length === 0 && this.#hasApplicable;
    if (canWait && this.#deps.isStarting?.()) return;
    this.#hasApplicable ||= report.applies;
    if (events.length > 0 || reported?.signature !== urgentFieldsOf(report))
      this.#report(report, events);
    else if (reported.text !== textOf(report)) this.#reportLater(report, reported);
    if (isProblem(report.state)) this.#askWhy(report);
    else this.#why.delete(id);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#dueMs.clear();
  }

  #report(report: CheckReport, events: readonly CheckHistoryEntry[]): void {
    const { id } = report;
    const why = this.#why.get(id);
    const json = why?.problem === problemOf(report) ? why.json : '';
    const atMs = this.#deps.clock.nowMs();
    this.#reported.set(id, { signature: urgentFieldsOf(report), text: textOf(report), atMs });
    this.#dueMs.delete(id);
    this.#deps.sink.add('checkEvents', ...events);
    this.#deps.sink.add('checks', statusOf(report, json));
  }

  /** The explanation follows shortly, usually in the same report. */
  #askWhy(report: CheckReport): void {
    const { id } = report;
    const problem = problemOf(report);
    if (report.runs === 0 || this.#why.get(id)?.problem === problem) return;
    const why: Why = { problem, json: '' };
    this.#why.set(id, why);
    this.#deps
      .explain(id)
      .then(({ parts }) => {
        why.json = explanationJson(parts);
        if (why.json === '' || this.#why.get(id) !== why) return;
        const present = this.#deps.report(id);
        if (problemOf(present) === problem) this.#report(present, []);
      })
      .catch((error: unknown) => {
        this.#deps.log.warn('failed to explain a check', { check: id, reason: messageOf(error) });
      });
  }

  #reportLater(report: CheckReport, { atMs, text }: Reported): void {
    const isRoutine = !isProblem(report.state) && wordsOf(text) === wordsOf(textOf(report));
    const dueMs = atMs + (isRoutine ? OK_FIGURES_INTERVAL_MS : TEXT_INTERVAL_MS);
    if (dueMs >= (this.#dueMs.get(report.id) ?? Number.POSITIVE_INFINITY)) return;
    this.#dueMs.set(report.id, dueMs);
    if (dueMs < this.#armedMs) this.#arm(dueMs);
  }

  #arm(dueMs: number): void {
    this.#cancel?.();
    this.#armedMs = dueMs;
    const delayMs = Math.max(0, dueMs - this.#deps.clock.nowMs());
    this.#cancel = this.#deps.clock.after(delayMs, () => this.#reportDue());
  }

  #reportDue(): void {
    this.#cancel = undefined;
    this.#armedMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#deps.clock.nowMs();
    for (const [id, dueMs] of [...this.#dueMs]) {
      if (dueMs <= nowMs) this.#report(this.#deps.report(id), []);
    }
    const next = Math.min(...this.#dueMs.values());
    if (next < Number.POSITIVE_INFINITY) this.#arm(next);
  }

  #drop(id: string): void {
    this.#reported.delete(id);
    this.#dueMs.delete(id);
    this.#why.delete(id);
  }
}

/** Fields whose changes are reported immediately. */
function urgentFieldsOf({
  state,
  sinceMs,
  applies,
  isFlapping,
  soft,
  items = [],
}: CheckReport): string {
  const trying = soft === null ? '' : `${soft.state} ${soft.attempt}`;
  const ofItems = items.map((item) => [
    item.name,
    item.state,
    item.sinceMs,
    item.soft?.state,
    item.isFlapping,
    item.isMissing,
    item.isOutdated,
  ]);
  return `${state} ${sinceMs} ${applies} ${isFlapping} ${trying} ${ofItems.join('\n')}`;
}

/** Fields whose changes are reported periodically. */
function textOf({ output, reason, items = [] }: CheckReport): string {
  return reason === '' ? [output, ...items.map((item) => item.output)].join('\n') : reason;
}

/** The text without its figures and their units. */
function wordsOf(text: string): string {
  return text.replace(/-?\d[\d.,]* ?\S*/g, '');
}

function problemOf({ state, sinceMs }: CheckReport): string {
  return `${state} ${sinceMs}`;
}

/**
 * A check's status, for reporting.
 * @param explanationJson see `explanationJson`
 */
function statusOf(report: CheckReport, explanationJson: string): ReportedCheckStatus {
  const reason = report.reason.slice(0, CHECK_REASON_LENGTH);
  return { check: report.id, ...pickCheckStatus(report), reason, explanationJson };
}
