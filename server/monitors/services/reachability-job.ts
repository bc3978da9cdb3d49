import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { ProbeResult } from '@/common/monitoring/probe';
import type { Database } from '@/server/db/database';
import { findServiceClients } from '@/server/monitoring/roles/service-client-store';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import { noResult } from '../probe-queue';
import type { Prober } from '../prober';
import { canProbe } from './choose-paths';
import { type DueProbe, MemberProbes } from './member-probes';
import { INTERVAL_MS, RETRY_MS } from './probe-path';
import { findFleetNodes, findProbedMembers } from './probed-fleet-queries';
import { ProbingFleet } from './probing-fleet';
import {
  deleteReachability,
  findAllReachability,
  type MemberRef,
  type StoredReachability,
  saveReachability,
  takeForgotten,
} from './reachability-store';

export interface ReachabilityJobDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly bus: Bus;
  readonly claim: Claim;
  readonly prober: Pick<Prober, 'runOn'>;
}

interface Member extends MemberRef {
  readonly probes: MemberProbes;
}

const ROUND_MS = 2_000;
/** How often the fleet is read while a change awaits confirmation. */
const UNSURE_READ_MS = 4_000;
const CLOSED: ProbeResult = {
  state: 'critical',
  output: 'it no longer listens there',
  latencyMs: null,
  response: 'none',
};

/** Probes the members of services from other nodes, on the server that runs the monitors. */
export class ReachabilityJob {
  readonly #deps: ReachabilityJobDeps;
  readonly #job: Job;
  /** It mirrors the database, so it is valid only while the claim is held. */
  #members: Map<string, Member> | undefined;
  #fleet: ProbingFleet | undefined;
  #readMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ReachabilityJobDeps) {
    this.#deps = deps;
    this.#job = new Job({
      clock: deps.clock,
      claim: deps.claim,
      pauseMs: RETRY_MS,
      run: () => this.#round(),
      onStandby: () => {
        this.#members = undefined;
      },
      onError: (reason) => {
        this.#members = undefined;
        deps.log.warn('failed to probe services', { reason });
      },
    });
  }

  start(): void {
    this.#job.start();
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  /** Runs a round now. Never rejects. */
  wake(): Promise<void> {
    return this.#job.wake();
  }

  async #round(): Promise<number> {
    const { clock } = this.#deps;
    const members = this.#members ?? (await this.#load());
    const isUnsure = [...members.values()].some(({ probes }) => probes.isUnsure);
    if (clock.nowMs() - this.#readMs >= (isUnsure ? UNSURE_READ_MS : INTERVAL_MS))
      await this.#read(members);
    const nowMs = Math.round(clock.wallMs());
    const changed: StoredReachability[] = [];
    let affectsAlerts = false;
    for (const { nodeId, roleId, probes } of members.values()) {
      const before = JSON.stringify(probes.status.problem);
      if (probes.evaluate(nowMs)) changed.push({ nodeId, roleId, status: probes.status });
      affectsAlerts ||= JSON.stringify(probes.status.problem) !== before;
      for (const due of probes.start(this.#tickOf, nowMs)) void this.#probe(probes, due);
    }
    await this.#save(changed);
    if (affectsAlerts) this.#announce();
    return members.size === 0 ? INTERVAL_MS : ROUND_MS;
  }

  /** Each node has its own phase, which spreads the requests. */
  readonly #tickOf = (nodeId: string): number => {
    const phaseMs = (this.#fleet?.positionOf(nodeId) ?? 0) * INTERVAL_MS;
    return Math.floor((this.#deps.clock.nowMs() + phaseMs) / RETRY_MS);
  };

  async #probe(probes: MemberProbes, { node, probe, isClosed, key }: DueProbe): Promise<void> {
    const { clock, prober } = this.#deps;
    const [tick, atMs] = [this.#tickOf(node.id), Math.round(clock.wallMs())];
    let result = isClosed ? CLOSED : noResult(`${node.name} is not reporting`);
    if (!isClosed && canProbe(node)) result = await prober.runOn(node, probe);
    probes.finish(key, tick, { sent: probe.request, result, atMs });
  }

  async #load(): Promise<Map<string, Member>> {
    const { database, clock } = this.#deps;
    const members = (await findAllReachability(database)).map(({ status, ...member }) => ({
      ...member,
      probes: new MemberProbes(status, clock.wallMs()),
    }));
    this.#readMs = Number.NEGATIVE_INFINITY;
    this.#members = new Map(members.map((member) => [keyOf(member), member]));
    return this.#members;
  }

  /** Follows the services, their clients and the nodes. */
  async #read(members: Map<string, Member>): Promise<void> {
    const { database, clock } = this.#deps;
    const nowMs = Math.round(clock.wallMs());
    this.#readMs = clock.nowMs();
    const reported = await findProbedMembers(database);
    if (reported.length + members.size === 0) return;
    for (const member of await takeForgotten(database)) members.delete(keyOf(member));
    const fleet = new ProbingFleet(
      await findFleetNodes(database, nowMs),
      await findServiceClients(database),
    );
    this.#fleet = fleet;
    const current = new Set<string>();
    for (const member of reported) {
      const { nodeId, roleId, service, checks } = member;
      const candidates = fleet.candidatesFor(member);
      if (candidates === undefined) continue;
      const probes =
        members.get(keyOf(member))?.probes ??
        new MemberProbes({ service, checks, paths: [] }, nowMs);
      probes.update(member, candidates, nowMs);
      members.set(keyOf(member), { nodeId, roleId, probes });
      current.add(keyOf(member));
    }
    const gone = [...members.values()].filter(
      (member) =>
        !current.has(keyOf(member)) && member.probes.miss(fleet.find(member.nodeId), nowMs),
    );
    if (gone.length === 0) return;
    await deleteReachability(database, gone);
    for (const member of gone) members.delete(keyOf(member));
    this.#announce();
  }

  async #save(changed: readonly StoredReachability[]): Promise<void> {
    if (changed.length === 0) return;
    const { database, claim } = this.#deps;
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await saveReachability(sql, changed);
    });
  }

  #announce(): void {
    this.#deps.bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }
}

function keyOf({ nodeId, roleId }: MemberRef): string {
  return `${nodeId} ${roleId}`;
}
