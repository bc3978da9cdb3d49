import { SilenceWatch } from '@/common/alerting/engine/silence-watch';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import type { Clock } from '@/common/base/clock';
import type { ProbeResult } from '@/common/monitoring/probe';
import type { MemberProbe, MemberProber } from '@/common/packs/service-health';
import { findSilences } from '@/server/alerting/silences/silence-store';
import type { Sql } from '@/server/db/database';
import { findNodeRoles } from '@/server/fleet/nodes/document-store';
import { findServiceClients } from '@/server/monitoring/roles/service-client-store';
import { findNodes, placeOf } from '@/server/monitoring/watched-node-queries';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { noResult, ProbeQueue } from '../probe-queue';
import { canProbe } from './choose-paths';
import { type PlannedProbe, planProbes, replanProbe } from './plan-probes';
import { isHttp } from './probe-path';
import { findFleetNodes, findListeningMembers } from './probed-fleet-queries';
import { ProbingFleet } from './probing-fleet';
import { findAllReachability } from './reachability-store';

export interface OnDemandProberDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

/** A firewall that drops another node's probe must not delay every wave by the probe's timeout. */
const REMOTE_WAIT_MS = 3_000;

/** Probes services for deployments, which can wait neither for a schedule nor for learning. */
export class OnDemandProber implements MemberProber {
  readonly #deps: OnDemandProberDeps;
  /** A request lasts as long as its slowest probe, so local and remote probes do not share one. */
  readonly #local: ProbeQueue;
  readonly #remote: ProbeQueue;
  /** The ports without a declared request that have responded in another protocol. */
  readonly #notHttp = new Set<string>();

  constructor(deps: OnDemandProberDeps) {
    this.#deps = deps;
    this.#local = new ProbeQueue(deps.ask);
    this.#remote = new ProbeQueue(deps.ask);
  }

  async probe(memberIds: readonly string[]): Promise<MemberProbe[]> {
    const { database, clock } = this.#deps;
    const members = await findListeningMembers(database, memberIds);
    if (members.length === 0) return [];
    const fleet = await this.#readFleet();
    const planned = planProbes(members, fleet, await findAllReachability(database)).filter(
      (probe) => !(isGuess(probe) && this.#notHttp.has(portKey(probe))),
    );
    const late = Promise.withResolvers<undefined>();
    const cancel = clock.after(REMOTE_WAIT_MS, () => late.resolve(undefined));
    const results = await Promise.all(
      planned.map((probe) => {
        const result = this.#send(probe, fleet);
        return probe.isLocal ? result : Promise.race([result, late.promise]);
      }),
    );
    cancel();
    const probes = results.filter((probe) => probe !== undefined);
    for (const probe of probes.filter(isGuess))
      if (probe.response === 'unsafe') this.#notHttp.add(portKey(probe));
    return this.#withSilences(
      probes.filter((probe) => !isGuess(probe) || probe.output.startsWith('HTTP')),
    );
  }

  async repeat(probes: readonly MemberProbe[]): Promise<MemberProbe[]> {
    const memberIds = probes.map(({ memberId }) => memberId);
    const members = await findListeningMembers(this.#deps.database, memberIds);
    const fleet = await this.#readFleet();
    const planned = probes.flatMap((probe) => replanProbe(probe, members, fleet) ?? []);
    return this.#withSilences(await Promise.all(planned.map((probe) => this.#send(probe, fleet))));
  }

  async #readFleet(): Promise<ProbingFleet> {
    const { database, clock } = this.#deps;
    const nodes = await findFleetNodes(database, clock.wallMs());
    return new ProbingFleet(nodes, await findServiceClients(database));
  }

  async #send(probe: PlannedProbe, fleet: ProbingFleet): Promise<MemberProbe> {
    const { response, output, onlyConnected } = await this.#run(probe, fleet);
    // The node rations denied requests, and a connection says nothing about them.
    const result = onlyConnected && response === 'ok' ? { response: undefined } : { response };
    return { ...probe, ...result, output, isSilenced: false };
  }

  async #run(probe: PlannedProbe, fleet: ProbingFleet): Promise<ProbeResult> {
    const { nodeId, nodeName, request, address, port, isLocal } = probe;
    const node = fleet.find(nodeId);
    if (node === undefined || !canProbe(node)) return noResult(`${nodeName} is not reporting`);
    const method = isLocal && isHttp(probe) && ({ method: 'GET' } as const);
    const queue = isLocal ? this.#local : this.#remote;
    return queue.send(node, { type: 'service', request, address, port, ...method });
  }

  /** Only a silence that names checks counts. Maintenance of a whole node does not. */
  async #withSilences(probes: MemberProbe[]): Promise<MemberProbe[]> {
    const { database, clock } = this.#deps;
    const nowMs = clock.wallMs();
    const all = await findSilences(database, nowMs);
    const silences = all.filter(({ matcher }) => matcher.checks.length > 0);
    if (silences.length === 0) return probes;
    const watch = new SilenceWatch(silences);
    watch.look(nowMs);
    const roles = await findNodeRoles(database, silences);
    const nodes = await findNodes(database, [...new Set(probes.map(({ memberId }) => memberId))]);
    const places = new Map(nodes.map((node) => [node.id, placeOf(node)]));
    return probes.map((probe) => {
      const silence = watch.matchingSilence({
        ...externalSubject('', checkOf('reachability', probe.service)),
        ...places.get(probe.memberId),
        roles: roles.get(probe.memberId) ?? [],
        ...{ severity: 'critical', sinceMs: nowMs, text: '' },
      });
      return { ...probe, isSilenced: silence !== undefined };
    });
  }
}

/** An HTTP request to a port whose protocol is not declared. */
function isGuess(probe: PlannedProbe): boolean {
  return !probe.isDeclared && isHttp(probe);
}

function portKey({ roleId, port }: PlannedProbe): string {
  return `${roleId} ${port}`;
}
