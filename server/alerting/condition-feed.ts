import type { Condition } from '@/common/alerting/alert';
import { sourceOf } from '@/common/alerting/problem-sources';
import type { Clock } from '@/common/base/clock';
import { nodeState, RETURN_MS_MAX } from '@/common/fleet/node';
import type { Database } from '@/server/db/database';
import { findInactiveNodes } from '@/server/fleet/nodes/admission-store';
import {
  findNodes,
  findStaleNodes,
  type WatchedNode,
} from '@/server/monitoring/watched-node-queries';
import { type ProblemSource, readSource } from '@/server/platform/problem-source';
import { withStopReasons } from './agent-stop-queries';
import { findCheckConditions, findFailingNodes } from './check-condition-queries';
import type { FrozenAgents } from './frozen-agents';
import { nodeCondition, nodeKey } from './node-conditions';
import { OutdatedNodes } from './outdated-nodes';
import { findNotifiedReboots } from './reboot-queries';
import { withCauses } from './shared-cause-queries';

/** The inputs to re-evaluate. */
export interface Changed {
  /** Nodes whose checks or groups changed. */
  readonly nodeIds: Iterable<string>;
  /** Whether the problems of a source may have changed. */
  readonly isOutside: boolean;
}

export interface ObservedConditions {
  readonly conditions: readonly Condition[];
  /** Keys of problems that are no longer monitored. */
  readonly gone: readonly string[];
}

/** When the server began receiving reports. Earlier gaps do not indicate stale nodes. */
export interface Listening {
  readonly nowMs: number;
  readonly wallMs: number;
}

export interface ConditionFeedDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly sources: readonly ProblemSource[];
  readonly frozenAgents?: FrozenAgents;
  /** The server's public URL, for links. */
  readonly origin?: string | undefined;
  /** Problems known to the previous feed. */
  readonly known: readonly Condition[];
  /** Defaults to now. */
  readonly listening?: Listening | undefined;
}

/** The batch size. The database and event loop are released between batches. */
const NODES_AT_ONCE = 100;

/**
 * Reads current conditions from the database, so that backfilled and duplicate reports cause no
 * alerts. It remembers problems to detect recoveries.
 */
export class ConditionFeed {
  readonly #deps: ConditionFeedDeps;
  /** By node, then by key. Conditions without a node are under ''. */
  readonly #wrong = new Map<string, Map<string, Condition>>();
  /** Nodes with a problem that is expected or may be notified already. They are read again in every round. */
  readonly #deferred = new Set<string>();
  readonly #outdated: OutdatedNodes;
  #listening: Listening;

  constructor(deps: ConditionFeedDeps) {
    this.#deps = deps;
    this.#outdated = new OutdatedNodes(deps.clock);
    this.#listening = deps.listening ?? fromNowOn(deps.clock);
    for (const condition of deps.known) this.#keep(condition);
  }

  /** Restarts the grace period, so that a server outage does not make nodes stale. */
  restartGracePeriod(): void {
    this.#listening = fromNowOn(this.#deps.clock);
  }

  get listening(): Listening {
    return this.#listening;
  }

  /** Whether the node reports, and has had time to send its statuses and its notification log. */
  isCurrent(nodeId: string): boolean {
    return this.#outdated.isCurrent(nodeId);
  }

  /** All inputs with a current or previous problem. */
  async everything(): Promise<Changed> {
    const failing = await findFailingNodes(this.#deps.database);
    const known = [...this.#wrong.keys()].filter((nodeId) => nodeId !== '');
    return { nodeIds: new Set([...failing, ...known]), isOutside: true };
  }

  /** Yields batches, so that many changes do not block other work. */
  async *look({ nodeIds, isOutside }: Changed): AsyncGenerator<ObservedConditions> {
    yield await this.#lookAtSilence();
    // After stale nodes, so that a node removed while down does not briefly expose its checks.
    const ids = [
      ...new Set([
        ...nodeIds,
        ...this.#deferred,
        ...this.#outdated.takeReturned(),
        ...(await this.#inactiveNodeIds()),
      ]),
    ];
    for (let from = 0; from < ids.length; from += NODES_AT_ONCE) {
      yield await this.#lookAtChecks(ids.slice(from, from + NODES_AT_ONCE));
    }
    if (isOutside) yield await this.#lookAtExternal();
  }

  async #lookAtExternal(): Promise<ObservedConditions> {
    const { database: sql, clock, sources, origin = '' } = this.#deps;
    const before = [...(this.#wrong.get('')?.values() ?? [])];
    const found: Condition[] = [];
    for (const source of sources) {
      const own = before.filter((one) => sourceOf(one) === source.name);
      const known = new Map(own.map((one) => [one.key, one]));
      found.push(...(await readSource(source, { sql, nowMs: clock.wallMs(), origin, known })));
    }
    return this.#compared(found, before);
  }

  /** Nodes with problems that were removed or revoked and are no longer monitored. */
  async #inactiveNodeIds(): Promise<readonly string[]> {
    const known = [...this.#wrong.keys()].filter((nodeId) => nodeId !== '');
    if (known.length === 0) return [];
    const rows = await findInactiveNodes(this.#deps.database, known);
    return rows.map(({ id }) => id);
  }

  async #lookAtSilence(): Promise<ObservedConditions> {
    const { database, clock } = this.#deps;
    const nowMs = clock.wallMs();
    const silent = await findStaleNodes(database, nowMs);
    this.#outdated.update(silent);
    const ids = new Set(silent.map(({ id }) => id));
    const before = [...this.#wrong.entries()]
      .filter(([id]) => !this.#outdated.isQuarantined(id))
      .flatMap(([id, found]) => found.get(nodeKey(id)) ?? []);
    const back = before.flatMap(({ nodeId }) =>
      nodeId === null || ids.has(nodeId) ? [] : [nodeId],
    );
    const returned = back.length === 0 ? [] : await findNodes(database, back);
    const found = [...silent, ...returned]
      .filter((node) => node.admission === 'active' && nodeState(node, nowMs) !== 'left')
      .filter((node) => this.#isStalenessConfirmed(node))
      .map((node) => nodeCondition(node, nowMs));
    return this.#compared(await withStopReasons(database, found, this.#deps.frozenAgents), before);
  }

  /** Whether missing reports are due to the node, rather than a server outage or a quarantine. */
  #isStalenessConfirmed({ id, peers }: WatchedNode): boolean {
    if (this.#wrong.get(id)?.has(nodeKey(id))) return true;
    const { clock, database } = this.#deps;
    if (database.health().full || this.#outdated.wasJustQuarantined(id)) return false;
    if (clock.nowMs() - this.#listening.nowMs >= RETURN_MS_MAX) return true;
    // A live agent may still be waiting to reconnect.
    return peers?.state !== 'alive' && (peers?.confirmedMs ?? 0) > this.#listening.wallMs;
  }

  async #lookAtChecks(nodeIds: readonly string[]): Promise<ObservedConditions> {
    const { database, clock, sources } = this.#deps;
    const watched = (await findNodes(database, nodeIds)).filter(({ admission }) =>
      ['active', 'quarantined'].includes(admission),
    );
    const nodes = new Map(watched.map((node) => [node.id, node]));
    const before = nodeIds.flatMap((id) =>
      [...(this.#wrong.get(id)?.values() ?? [])].filter(({ kind }) => kind === 'check'),
    );
    const stored = await findCheckConditions(database, nodes, before);
    const all = this.#outdated.withOpenProblems(
      nodeIds,
      stored,
      before.filter(({ nodeId }) => nodes.has(nodeId ?? '')),
    );
    const known = new Map(before.map((one) => [one.key, one]));
    const unknown = all.filter(({ key }) => !known.has(key));
    const awaited = watched.filter((node) => this.#outdated.awaitsLog(node)).map(({ id }) => id);
    // Another alert's message could otherwise repeat what the agent has already notified of.
    const expected = unknown.filter(
      ({ nodeId, severity }) => severity !== 'ok' && awaited.includes(nodeId ?? ''),
    );
    for (const source of sources)
      expected.push(...((await source.expected?.(unknown, database, clock.wallMs())) ?? []));
    expected.push(...(await findNotifiedReboots(database, unknown, clock.wallMs())));
    for (const id of nodeIds) this.#deferred.delete(id);
    for (const { nodeId } of expected) this.#deferred.add(nodeId ?? '');
    const found = all.filter((one) => !expected.includes(one));
    const fresh = found.filter(({ key, severity }) => severity !== 'ok' && !known.has(key));
    const reported = found.flatMap((one) => {
      const { causes, clientIds } = known.get(one.key) ?? {};
      if (fresh.includes(one)) return [];
      return [{ ...one, ...(causes && { causes }), ...(clientIds && { clientIds }) }];
    });
    return this.#compared([...reported, ...(await withCauses(database, fresh))], before);
  }

  /** @param before the previous problems of the same subjects */
  #compared(conditions: readonly Condition[], before: readonly Condition[]): ObservedConditions {
    const found = new Set(conditions.map(({ key }) => key));
    const gone = before.filter(({ key }) => !found.has(key));
    for (const one of gone) this.#drop(placeOf(one), one.key);
    for (const condition of conditions) this.#keep(condition);
    return { conditions, gone: gone.map(({ key }) => key) };
  }

  #keep(condition: Condition): void {
    const { key, severity, isFlapping } = condition;
    const place = placeOf(condition);
    if (severity === 'ok' && !isFlapping) {
      this.#drop(place, key);
      return;
    }
    const found = this.#wrong.get(place) ?? new Map<string, Condition>();
    this.#wrong.set(place, found.set(key, condition));
  }

  #drop(place: string, key: string): void {
    const found = this.#wrong.get(place);
    found?.delete(key);
    if (found?.size === 0) this.#wrong.delete(place);
  }
}

/** External alerts are compared as one set, regardless of node. */
function placeOf({ kind, nodeId }: Condition): string {
  return kind === 'external' ? '' : (nodeId ?? '');
}

function fromNowOn(clock: Clock): Listening {
  return { nowMs: clock.nowMs(), wallMs: clock.wallMs() };
}
