import type { MessageSource } from '@/common/alerting/alert-message';
import type { AlertEffects } from '@/common/alerting/engine/alert-effects';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { AlertSettings, ChildLink } from '@/common/alerting/engine/alert-settings';
import { OWED_MS_MAX } from '@/common/alerting/engine/notifier';
import type { Clock } from '@/common/base/clock';
import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { ProblemSource } from '@/server/platform/problem-source';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { readAlertSettings } from './alert-settings-store';
import { type Changed, ConditionFeed, type Listening } from './condition-feed';
import { EffectsWriter } from './effects-writer';
import { mergeFallbackLog } from './fallback/merge-fallback-log';
import type { FrozenAgents } from './frozen-agents';
import { type AckRequest, findAckRequests } from './incidents/ack-store';
import type { Suppressions } from './incidents/incident-record';
import { dropStrayMembers, readSavedAlerts, resumeOwedIncidents } from './incidents/incident-store';

/** The parents of nodes and monitors. */
export interface ParentResults {
  links(): Promise<readonly ChildLink[]>;
  /** Supplies the results that the engine waits for. */
  refresh(engine: AlertEngine): Promise<void>;
}

export interface AlertDispatcherDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly claim: Claim;
  readonly source: MessageSource;
  readonly sources: readonly ProblemSource[];
  readonly parents: ParentResults;
  readonly frozenAgents?: FrozenAgents;
  readonly coveredAlert?: () => AlertSettings['covered'];
}

/** Possible changes since the last evaluation. */
export interface DispatchInput extends Changed {
  /** Routes, channels, silences, or the fleet. */
  readonly isSettings: boolean;
}

/** Limits the share of time spent explaining suppressions. */
const HOLDS_SHARE = 20;

/**
 * Feeds conditions to the engine and stores its effects while this server leads alerting. A
 * successor resumes from the database.
 */
export class AlertDispatcher {
  readonly #deps: AlertDispatcherDeps;
  readonly #engine: AlertEngine;
  readonly #feed: ConditionFeed;
  readonly #writer: EffectsWriter;
  #settings = '';
  #holds: Suppressions = new Map();
  #holdsDueMs = 0;
  #hasEvaluated = false;

  private constructor(
    deps: AlertDispatcherDeps,
    parts: { engine: AlertEngine; feed: ConditionFeed; writer: EffectsWriter },
  ) {
    this.#deps = deps;
    this.#engine = parts.engine;
    this.#feed = parts.feed;
    this.#writer = parts.writer;
  }

  /** @param listening from the previous dispatcher, if reports arrived without interruption */
  static async open(deps: AlertDispatcherDeps, listening?: Listening): Promise<AlertDispatcher> {
    const { database } = deps;
    await mergeFallbackLog(deps);
    await dropStrayMembers(database);
    await resumeOwedIncidents(database, deps.clock.wallMs() - OWED_MS_MAX);
    const saved = await readSavedAlerts(database);
    const settings = await readSettings(deps);
    const known = saved.incidents
      .flatMap(({ subjects }) => subjects.map(({ condition }) => condition))
      .filter(({ severity, isFlapping }) => severity !== 'ok' || isFlapping);
    return new AlertDispatcher(deps, {
      engine: new AlertEngine({ settings, saved }),
      feed: new ConditionFeed({ ...deps, known, listening, origin: deps.source.url ?? '' }),
      writer: new EffectsWriter(deps, saved.incidents),
    });
  }

  /** The wall-clock time of the next evaluation, unless something changes earlier. */
  get nextMs(): number | null {
    return this.#engine.nextMs;
  }

  get listening(): Listening {
    return this.#feed.listening;
  }

  /** Restarts the grace period, so that a server outage does not make nodes stale. */
  restartGracePeriod(): void {
    this.#feed.restartGracePeriod();
  }

  isCurrent(nodeId: string): boolean {
    return this.#hasEvaluated && this.#feed.isCurrent(nodeId);
  }

  everything(): Promise<Changed> {
    return this.#feed.everything();
  }

  /** @returns whether notifications were queued */
  async evaluate(events: DispatchInput): Promise<boolean> {
    const { database, clock } = this.#deps;
    if (events.isSettings) await this.#configure();
    for await (const { conditions, gone } of this.#feed.look(events)) {
      this.#engine.observe(conditions, clock.wallMs());
      this.#engine.forget(gone, clock.wallMs());
    }
    await this.#deps.parents.refresh(this.#engine);
    const acks = await findAckRequests(database);
    for (const { incidentId, ack } of acks) {
      this.#engine.acknowledge(incidentId, ack, clock.wallMs());
    }
    return this.#advance(acks);
  }

  async #advance(acks: readonly AckRequest[]): Promise<boolean> {
    const effects: AlertEffects = this.#engine.advance(this.#deps.clock.wallMs());
    this.#explain(effects.incidents.length > 0);
    await this.#writer.write(effects, { acks, holds: this.#holds });
    this.#hasEvaluated = true;
    return effects.messages.length > 0;
  }

  async #configure(): Promise<void> {
    const settings = await readSettings(this.#deps);
    const written = JSON.stringify(settings);
    if (written === this.#settings) return;
    this.#settings = written;
    this.#engine.configure(settings, this.#deps.clock.wallMs());
  }

  /** Throttled, because explaining thousands of problems is slow and the result rarely changes. */
  #explain(isChanged: boolean): void {
    const { clock } = this.#deps;
    const startMs = clock.nowMs();
    if (startMs < this.#holdsDueMs) return;
    const problems = this.#engine.problems(clock.wallMs());
    if (problems.length === 0 && this.#holds.size === 0 && !isChanged) return;
    this.#holds = new Map(problems.map(({ condition, hold }) => [condition.key, hold]));
    const endMs = clock.nowMs();
    this.#holdsDueMs = endMs + (endMs - startMs) * HOLDS_SHARE;
  }
}

async function readSettings({
  database,
  clock,
  source,
  parents,
  coveredAlert,
}: AlertDispatcherDeps): Promise<AlertSettings> {
  const settings = await readAlertSettings(database, source, clock.wallMs());
  const fleet = { ...settings.fleet, children: await parents.links() };
  const covered = coveredAlert?.();
  return { ...settings, fleet, ...(covered && { covered }) };
}
