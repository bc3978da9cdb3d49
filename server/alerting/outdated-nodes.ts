import type { Condition } from '@/common/alerting/alert';
import type { Clock } from '@/common/base/clock';
import { grouped } from '@/common/base/grouped';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { WatchedNode } from '@/server/monitoring/watched-node-queries';
import type { StoredConditions } from './check-condition-queries';
import { FALLBACK_LOG_GRACE_MS } from './fallback/notifier-return';

/** After its first report, a node still has to repeat its statuses and upload its log. */
const CATCH_UP_MS = 10_000;

/** The nodes whose stored statuses end no alert: they do not report, or are still catching up. */
export class OutdatedNodes {
  readonly #clock: Clock;
  readonly #quarantinedMs = new Map<string, number>();
  /** When each formerly quarantined node was first seen to report again. */
  readonly #returnedMs = new Map<string, number>();
  /** Those with a status that was ignored. */
  readonly #keptIds = new Set<string>();
  /** Since when a reporting node has had a stored status that is older than its alert. */
  readonly #behindMs = new Map<string, number>();
  /** When each node was last found not to report. */
  readonly #silentMs = new Map<string, number>();
  /** By node, the checks whose status was stored when its problems were last read. */
  readonly #storedChecks = new Map<string, ReadonlySet<string | null>>();
  #nodes: ReadonlyMap<string, WatchedNode> = new Map();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param nodes all that are stale or quarantined */
  update(nodes: readonly WatchedNode[]): void {
    const nowMs = this.#clock.nowMs();
    const agents = nodes.filter(({ deviceState }) => deviceState === undefined);
    const before = [...this.#nodes.keys()].filter((id) => this.wasJustQuarantined(id));
    this.#nodes = new Map(agents.map((node) => [node.id, node]));
    for (const id of before) if (!this.#nodes.has(id)) this.#returnedMs.set(id, nowMs);
    for (const { id } of agents) if (this.isQuarantined(id)) this.#quarantinedMs.set(id, nowMs);
    for (const { id } of agents) this.#silentMs.set(id, nowMs);
    deleteUpTo(this.#silentMs, nowMs - CATCH_UP_MS);
    deleteUpTo(this.#quarantinedMs, nowMs - RETURN_MS_MAX);
    deleteUpTo(this.#returnedMs, nowMs - FALLBACK_LOG_GRACE_MS);
  }

  isCurrent(id: string): boolean {
    return !this.#silentMs.has(id);
  }

  isQuarantined(id: string): boolean {
    return this.#nodes.get(id)?.admission === 'quarantined';
  }

  /** Whether its agent may still be about to reconnect. */
  wasJustQuarantined(id: string): boolean {
    return this.#quarantinedMs.has(id);
  }

  /** After a quarantine, an agent uploads its notification log just after its first report. */
  awaitsLog({ id, lastReportMs }: WatchedNode): boolean {
    const outdated = this.#nodes.get(id);
    if (outdated === undefined) return this.#returnedMs.has(id);
    // That report may have arrived since the last update.
    return this.wasJustQuarantined(id) && outdated.lastReportMs !== lastReportMs;
  }

  /**
   * Keeps the open problems of these nodes, and the recoveries, which a fallback notifier may have
   * found later.
   * @param nodeIds those whose statuses were read
   */
  withOpenProblems(
    nodeIds: readonly string[],
    found: StoredConditions,
    open: readonly Condition[],
  ): readonly Condition[] {
    const { conditions: stored } = found;
    const outdated = [...found.outdated, ...this.#neverStored(nodeIds, found)];
    const behindIds = this.#reviewBehind(nodeIds, new Set(outdated.map(({ nodeId }) => nodeId)));
    const isSilent = ({ nodeId }: Condition): boolean => this.#nodes.has(nodeId ?? '');
    const ignored = [
      ...open.filter(isSilent),
      ...outdated.filter((one) => isSilent(one) || behindIds.has(one.nodeId ?? '')),
    ];
    for (const { nodeId } of ignored) this.#keptIds.add(nodeId ?? '');
    const keys = new Set(ignored.map(({ key }) => key));
    return [
      ...stored.filter(({ key }) => !keys.has(key)),
      ...open.filter(({ key }) => keys.has(key)),
    ];
  }

  /** A check that began to apply while an agent notified is absent until its status arrives. */
  #neverStored(
    nodeIds: readonly string[],
    { conditions, absent }: StoredConditions,
  ): readonly Condition[] {
    const unseen = absent.filter(
      ({ nodeId, check }) => !this.#storedChecks.get(nodeId ?? '')?.has(check),
    );
    for (const id of nodeIds) this.#storedChecks.delete(id);
    for (const [id, own] of grouped(conditions, ({ nodeId }) => nodeId ?? ''))
      this.#storedChecks.set(id, new Set(own.map(({ check }) => check)));
    return unseen;
  }

  /** The wait is limited, because a node's clock may have been set back. */
  #reviewBehind(nodeIds: readonly string[], behind: ReadonlySet<string | null>): Set<string> {
    const nowMs = this.#clock.nowMs();
    const awaited = new Set<string>();
    for (const id of nodeIds) {
      const sinceMs = this.#behindMs.get(id) ?? nowMs;
      if (behind.has(id) && !this.#nodes.has(id) && nowMs - sinceMs < RETURN_MS_MAX) {
        awaited.add(id);
        this.#behindMs.set(id, sinceMs);
      } else this.#behindMs.delete(id);
    }
    return awaited;
  }

  /** The nodes that report again, and whose problems must be read once more. */
  takeReturned(): readonly string[] {
    const ids = [...this.#keptIds].filter((id) => !this.#nodes.has(id));
    for (const id of ids) this.#keptIds.delete(id);
    return ids;
  }
}

function deleteUpTo(timesMs: Map<string, number>, lastMs: number): void {
  for (const [id, atMs] of timesMs) if (atMs <= lastMs) timesMs.delete(id);
}
