import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { StateWriter } from '@/agent/platform/state-writer';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { moment } from '@/common/base/moment';
import {
  type ComplianceReport,
  type RuleEvent,
  ruleEvent,
  ruleResult,
} from '@/common/compliance/compliance';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

const stored = z.object({ sinceMs: moment, rules: z.array(ruleResult).readonly() });
type StoredState = Pick<ComplianceReport, 'sinceMs' | 'rules'>;

const file = z.object({
  version: z.literal(1),
  reports: z.record(z.string(), stored),
  history: z.array(ruleEvent),
});

const HISTORY_MAX = 1_000;

export interface RuleStateStoreDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly path: string;
}

/** Persists rule status and events in one atomically replaced file. */
export class RuleStateStore {
  readonly #deps: RuleStateStoreDeps;
  readonly #reports: Map<string, StoredState>;
  readonly #stateWriter: StateWriter;
  #history: readonly RuleEvent[];

  constructor(deps: RuleStateStoreDeps) {
    this.#deps = deps;
    const { reports, history } = this.#read();
    this.#reports = new Map(Object.entries(reports));
    this.#history = history;
    this.#stateWriter = new StateWriter({ clock: deps.clock, write: () => this.#write() });
  }

  /** Oldest first. */
  get history(): readonly RuleEvent[] {
    return this.#history;
  }

  of(id: string): StoredState | undefined {
    return this.#reports.get(id);
  }

  /** @param events the events of this run */
  remember({ id, sinceMs, rules }: ComplianceReport, events: readonly RuleEvent[]): void {
    const before = this.#reports.get(id);
    this.#reports.set(id, { sinceMs, rules });
    this.#history = [...this.#history, ...events].slice(-HISTORY_MAX);
    const states = (report: StoredState | undefined) =>
      report?.rules.map(({ state }) => state).join();
    if (events.length > 0 || states(before) !== states({ sinceMs, rules })) {
      this.#stateWriter.remember(true);
    }
  }

  /** Records an event outside a run. Its rule may no longer exist. */
  addEvent(event: RuleEvent): void {
    this.#history = [...this.#history, event].slice(-HISTORY_MAX);
    this.#stateWriter.remember(true);
  }

  /** Drops the state of all other rule files. */
  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#reports.keys()) if (!ids.has(id)) this.#reports.delete(id);
  }

  stop(): void {
    this.#stateWriter.stop();
  }

  #read(): Omit<z.output<typeof file>, 'version'> {
    const { path, log } = this.#deps;
    try {
      return file.parse(JSON.parse(readFileSync(path, 'utf8')));
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        log.warn('invalid stored rule states', { path, reason: messageOf(error) });
      }
      return { reports: {}, history: [] };
    }
  }

  #write(): void {
    const { path, log } = this.#deps;
    const reports = Object.fromEntries(this.#reports);
    try {
      writeFileAtomic(path, `${JSON.stringify({ version: 1, reports, history: this.#history })}\n`);
    } catch (error) {
      log.warn('failed to save rule states', { path, reason: messageOf(error) });
    }
  }
}
