import type { Clock } from '@/common/base/clock';
import type { Cluster } from '../cluster';
import type { RoleHealthCache } from '../health/role-health-cache';
import { carryOver } from './carry-over';
import type { SavedCatalog } from './catalog-file';
import { buildCatalog, presenceOf, REMEMBERED_MS } from './service-catalog';

export interface LiveCatalogDeps {
  readonly clock: Clock;
  readonly cluster: Pick<Cluster, 'membership' | 'isStarting' | 'zone'>;
  readonly health: RoleHealthCache;
  readonly ignoreChecks: boolean;
  readonly settings: Pick<SavedCatalog, 'domain' | 'ttlSeconds' | 'ports'>;
}

/** The current catalog. It has no gap while gossip starts or restarts in the same zone. */
export class LiveCatalog {
  readonly #deps: LiveCatalogDeps;
  #current: SavedCatalog | undefined;
  #previous: SavedCatalog | undefined;
  #membership: Cluster['membership'];
  #carriedUntilMs = 0;
  #builtFrom = '';
  #isCarried = false;

  /** @param saved the last catalog of the agent's previous run */
  constructor(deps: LiveCatalogDeps, saved: SavedCatalog | undefined) {
    this.#deps = deps;
    this.#current = saved && { ...saved, ...deps.settings };
  }

  /** Whether the last result has parts that gossip has not confirmed. */
  get isCarried(): boolean {
    return this.#isCarried;
  }

  /** @returns the same object while nothing changes; undefined if gossip is down */
  read(): SavedCatalog | undefined {
    const { clock, cluster } = this.#deps;
    const { membership, zone } = cluster;
    if (membership === undefined) {
      if (!cluster.isStarting || this.#current?.zone !== zone) this.#current = undefined;
      this.#isCarried = this.#current !== undefined;
      return this.#current;
    }
    if (membership !== this.#membership) {
      this.#membership = membership;
      this.#builtFrom = '';
      this.#previous = this.#current?.zone === zone ? this.#current : undefined;
      this.#carriedUntilMs = clock.nowMs() + REMEMBERED_MS;
    }
    if (clock.nowMs() >= this.#carriedUntilMs) this.#previous = undefined;
    this.#rebuild(membership);
    return this.#current;
  }

  #rebuild(membership: NonNullable<Cluster['membership']>): void {
    const { clock, health, ignoreChecks, settings } = this.#deps;
    const { id: selfId, zone } = membership.self.metadata;
    const [members, wallMs, previous] = [membership.members(), clock.wallMs(), this.#previous];
    const versions = members.map(
      (view) =>
        `${view.metadata.id}${view.metadata.incarnation}${view.state}${presenceOf(view, wallMs)}`,
    );
    const source = `${health.version} ${previous !== undefined} ${versions}`;
    if (source === this.#builtFrom) return;
    this.#builtFrom = source;
    const confirmed = buildCatalog(members, {
      ignoreChecks,
      wallMs,
      isPassing: (member, role) =>
        member.zone === zone && !health.hasResult(member)
          ? undefined
          : health.isPassing(member, role),
    });
    const nodes = previous ? carryOver(confirmed, previous.nodes, members, wallMs) : confirmed;
    this.#isCarried = nodes !== confirmed;
    this.#current = { ...settings, zone, selfId, nodes };
  }
}
