import type { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { ChildLink } from '@/common/alerting/engine/alert-settings';
import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { nodeStatus } from '@/common/fleet/node';
import { splitRef } from '@/common/fleet/parent-ref';
import type { ParentResults } from '@/server/alerting/alert-dispatcher';
import { nodeKey } from '@/server/alerting/node-conditions';
import type { Database } from '@/server/db/database';
import { hasNodeParents } from '@/server/fleet/nodes/node-parent-store';
import { findNodes } from '@/server/monitoring/watched-node-queries';
import type { Bus } from '@/server/platform/live/bus';
import { DeployedMonitors } from '../deployed-monitors';
import { monitorSubject } from '../monitor-problems';
import { findMonitors } from '../monitor-store';
import { readDeployedGraph } from './deployed-graph';

export interface ParentFeedDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly bus: Bus;
}

/** Keeps an event within the size that other servers can receive. */
const NAMES_PER_EVENT = 100;
/** Evaluations can follow each other much faster than probes. */
const REQUEST_EVERY_MS = 1_000;

/** Supplies the engine with parents and their latest results, and requests the probes it needs. */
export class ParentFeed implements ParentResults {
  readonly #deps: ParentFeedDeps;
  readonly #deployed: DeployedMonitors;
  #requestDueMs = 0;

  constructor(deps: ParentFeedDeps) {
    this.#deps = deps;
    this.#deployed = new DeployedMonitors(deps.database);
  }

  async links(): Promise<readonly ChildLink[]> {
    const { database } = this.#deps;
    const monitors = await this.#deployed.list();
    const isUsed = monitors.some(({ definition }) => (definition?.parents.length ?? 0) > 0);
    if (!isUsed && !(await hasNodeParents(database))) return [];
    const paused = new Set(
      monitors.flatMap(({ name, definition }) => (definition?.paused ? `monitor:${name}` : [])),
    );
    return (await readDeployedGraph(database, monitors))
      .children()
      .filter(({ ref }) => !paused.has(ref))
      .map(({ ref, name, parents }) => ({
        key: keyOf(ref),
        name,
        parents: parents.map((parent) => keyOf(parent.ref)),
      }));
  }

  async refresh(engine: AlertEngine): Promise<void> {
    const { clock } = this.#deps;
    const keys = [...engine.awaitedParents(clock.wallMs())];
    const confirmed = [
      ...(await this.#confirmNodes(idsOf(keys, nodeKey('')))),
      ...(await this.#confirmMonitors(idsOf(keys, monitorSubject('').key))),
    ];
    engine.confirmParents(new Map(confirmed), clock.wallMs());
    this.#requestProbes([...engine.awaitedParents(clock.wallMs()), ...engine.returningChildren()]);
  }

  /** A parent that is missing or does not report by design is confirmed at once: nothing will come. */
  async #confirmNodes(ids: readonly string[]): Promise<[key: string, atMs: number][]> {
    if (ids.length === 0) return [];
    const nowMs = this.#deps.clock.wallMs();
    const nodes = new Map((await findNodes(this.#deps.database, ids)).map((one) => [one.id, one]));
    return ids.flatMap((id) => {
      const node = nodes.get(id);
      const status = node && nodeStatus(node, nowMs);
      if (status === 'down' || status === 'stale') return [];
      return [[nodeKey(id), status === 'live' ? (node?.lastReportMs ?? 0) : nowMs]];
    });
  }

  /** Likewise for a monitor that cannot be probed. */
  async #confirmMonitors(names: readonly string[]): Promise<[key: string, atMs: number][]> {
    if (names.length === 0) return [];
    const nowMs = this.#deps.clock.wallMs();
    const stored = await findMonitors(this.#deps.database, names);
    const probed = new Set(
      (await this.#deployed.list()).flatMap(({ name, definition }) =>
        definition === null || definition.paused || definition.type === 'heartbeat' ? [] : name,
      ),
    );
    return names.flatMap((name) => {
      const key = monitorSubject(name).key;
      if (!probed.has(name)) return [[key, nowMs]];
      const status = stored.get(name)?.status;
      const isWorking = status?.failingSinceMs === null && status.state !== 'critical';
      return isWorking ? [[key, status.startedMs ?? 0]] : [];
    });
  }

  #requestProbes(keys: readonly string[]): void {
    const { clock, bus } = this.#deps;
    if (keys.length === 0 || clock.nowMs() < this.#requestDueMs) return;
    this.#requestDueMs = clock.nowMs() + REQUEST_EVERY_MS;
    for (const names of chunked(idsOf(keys, monitorSubject('').key), NAMES_PER_EVENT))
      bus.publish({ kind: 'probe', names });
    for (const names of chunked(idsOf(keys, nodeKey('')), NAMES_PER_EVENT))
      bus.publish({ kind: 'poll', names });
  }
}

function keyOf(ref: string): string {
  const { kind, id } = splitRef(ref);
  return kind === 'node' ? nodeKey(id) : monitorSubject(id).key;
}

function idsOf(keys: readonly string[], prefix: string): string[] {
  return keys.flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []));
}
