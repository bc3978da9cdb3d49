import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import { AlertLeaderJob } from '@/server/alerting/alert-leader-job';
import { DeliveryWorker } from '@/server/alerting/channels/delivery-worker';
import { type AgentAlerts, createAgentAlerts } from '@/server/alerting/fallback/agent-alerts';
import type { Database, Sql } from '@/server/db/database';
import { saveStatuses } from '@/server/monitoring/checks/check-status-store';
import { ParentFeed } from '@/server/monitors/parents/parent-feed';
import { HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import type { Origin } from '@/server/platform/report-origin';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { PROBLEM_SOURCES } from '@/server/problem-sources';
import { FakeClock } from '../../support/fake-clock';
import { interceptedSql } from '../../support/intercepted-sql';
import { quietLog } from '../../support/test-database';
import type { HandoverWorld } from './handover-world';

/** One run of the server's alerting. After a crash, its timers and statements have no effect. */
export class ServerProcess {
  readonly agents: AgentAlerts;
  /** Ends its connections. */
  readonly ended = new AbortController();
  /** It crashes before its next statement once this reaches zero. */
  statementsLeft = Number.POSITIVE_INFINITY;
  readonly #world: HandoverWorld;
  readonly #clock: FakeClock;
  readonly #bus = createBus();
  readonly #database: Database;
  readonly #work = new Set<Promise<unknown>>();

  constructor(world: HandoverWorld) {
    this.#world = world;
    this.#clock = new FakeClock(world.clock.wallMs());
    this.#database = this.#watched(world.database);
    const [database, bus, clock] = [this.#database, this.#bus, this.#clock];
    const deps = {
      ...{ database, bus, clock, log: quietLog, claim: HELD, seal: world.seal },
      source: { name: 'ops', url: 'https://ops.example.org' },
      entries: createTimelineStore(database),
      sources: PROBLEM_SOURCES,
      parents: new ParentFeed({ database, bus, clock }),
    };
    const worker = new DeliveryWorker({
      ...deps,
      courier: world.courierOf('server', this),
      isCurrent: (nodeId) => leader.isCurrent(nodeId),
    });
    const onMessages = () => worker.wake();
    const leader = new AlertLeaderJob({ ...deps, onMessages, isSuspended: () => world.isDiskFull });
    leader.start();
    worker.start();
    this.agents = createAgentAlerts({ ...deps, sourceName: 'ops' } as never);
  }

  get isUp(): boolean {
    return !this.ended.signal.aborted;
  }

  crash(): void {
    this.ended.abort();
  }

  /** Commits a report as ingest does. */
  async ingest(origin: Origin, statuses: readonly ReportedCheckStatus[]): Promise<void> {
    const { nodeId } = origin;
    await this.#database.transaction(async (sql) => {
      if (statuses.length > 0) await saveStatuses(sql, [{ origin, statuses }]);
      const at = new Date(this.#world.clock.wallMs());
      await sql.query('UPDATE "Node" SET "lastReportAt" = $2 WHERE id = $1', [nodeId, at]);
    });
    if (statuses.length > 0) this.#bus.publish({ kind: 'checks', nodeId });
  }

  /** Runs what is due by the world's time, until no statement is in progress. */
  async catchUp(): Promise<void> {
    this.#clock.freeze(this.#world.clock.wallMs() - this.#clock.wallMs());
    do {
      await this.drain();
      if (this.isUp) await this.#clock.advance(0);
    } while (this.#work.size > 0);
  }

  /** Waits for the statements in progress, and for those that they lead to. */
  async drain(): Promise<void> {
    do {
      await Promise.allSettled(this.#work);
      await new Promise(setImmediate);
    } while (this.#work.size > 0);
  }

  #watched(database: Database): Database {
    const track = <Result>(work: Promise<Result>): Promise<Result> => {
      this.#work.add(work);
      return work.finally(() => this.#work.delete(work));
    };
    const guarded = (sql: Sql): Sql =>
      interceptedSql(sql, (run) => {
        if (--this.statementsLeft < 0) this.crash();
        return this.isUp ? track(run()) : Promise.reject(new Error('crashed'));
      });
    return {
      ...database,
      ...guarded(database),
      transaction: (work) => track(database.transaction((sql) => work(guarded(sql)))),
      health: () => ({ ...database.health(), full: this.#world.isDiskFull }),
    };
  }
}
