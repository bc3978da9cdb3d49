import { memberId } from '@/common/fleet/member';
import type { ProbedMonitor } from '@/common/monitoring/monitor';
import { plainResult, quorumResult } from '@/common/monitoring/monitor-state';
import type { MonitorResult, NodeProbeResult } from '@/common/monitoring/monitor-view';
import type { MonitorProbe, ProbeResult } from '@/common/monitoring/probe';
import { capabilityFor, probeOf } from '@/common/monitoring/probe-request';
import type { ProbeSecrets } from '@/common/monitoring/probe-secrets';
import type { ServiceProbe } from '@/common/monitoring/service-probe';
import { CAPABILITIES, lacks } from '@/common/protocol/capabilities';
import { ReceivedSecrets } from '@/server/fleet/nodes/received-secret-store';
import { NodeSelector, type ProbingDeps } from './node-selector';
import { noResult, ProbeQueue } from './probe-queue';
import type { ProbingNode } from './probing-node-queries';

/** What is known about the nodes, for probes with the same requirements. */
interface NodeRanking {
  readonly selector: NodeSelector;
  /** Nodes that have returned a result. */
  readonly preferred: Set<string>;
}

const SELECTIONS_MAX = 3;

/** Chooses the nodes that probe a monitor, and combines their results. */
export class Prober {
  readonly #deps: ProbingDeps;
  readonly #queue: ProbeQueue;
  readonly #received: ReceivedSecrets;
  readonly #rankings = new Map<string, NodeRanking>();

  constructor(deps: ProbingDeps) {
    this.#deps = deps;
    this.#received = new ReceivedSecrets(deps);
    this.#queue = new ProbeQueue(deps.ask);
  }

  /** @param name of the monitor, to record which nodes receive its secrets */
  async run(monitor: ProbedMonitor, secrets: ProbeSecrets = {}, name = ''): Promise<MonitorResult> {
    const probe = probeOf(monitor, secrets);
    const ranking = this.#rankingFor(monitor, probe);
    const results = new Map<string, NodeProbeResult>();
    let nodes: readonly ProbingNode[] = [];
    // Replace automatically picked nodes that cannot probe, such as those with an older agent.
    for (let round = 0; round < SELECTIONS_MAX; round++) {
      nodes = await ranking.selector.select(monitor, [...ranking.preferred]);
      const untried = nodes.filter(({ id }) => !results.has(id));
      if (Object.keys(secrets).length > 0)
        for (const { id } of untried) await this.#received.record(id, [{ kind: 'monitor', name }]);
      await Promise.all(
        untried.map(async (node) => results.set(node.id, await this.#probe(node, probe, ranking))),
      );
      if (untried.every(({ id }) => results.get(id)?.state !== 'unknown')) break;
    }
    if (nodes.length === 0) {
      return plainResult(
        'unknown',
        `no live node ${monitor.group === '' ? 'is available' : `matches ${monitor.group}`}`,
      );
    }
    const absent: NodeProbeResult = {
      node: 'server',
      state: 'unknown',
      output: 'not enough live nodes',
      latencyMs: null,
    };
    const wanted = monitor.nodes.length > 0 ? nodes.length : monitor.probes;
    const votes = Array.from(
      { length: wanted },
      (_, index) => results.get(nodes[index]?.id ?? '') ?? absent,
    );
    return quorumResult(votes, monitor.quorum);
  }

  /** Probes a service's member from one node. Never rejects. */
  runOn(node: ProbingNode, probe: ServiceProbe): Promise<ProbeResult> {
    return this.#queue.send(node, probe);
  }

  /** A node that lacks `ping` or a CA file keeps its other monitors. */
  #rankingFor(monitor: ProbedMonitor, probe: MonitorProbe): NodeRanking {
    const key = `${monitor.type === 'ping'} ${capabilityFor(probe)} ${'ca' in monitor ? monitor.ca : ''}`;
    const ranking = this.#rankings.get(key) ?? {
      selector: new NodeSelector(this.#deps, capabilityFor(probe)),
      preferred: new Set(),
    };
    this.#rankings.set(key, ranking);
    return ranking;
  }

  async #probe(
    node: ProbingNode,
    probe: MonitorProbe,
    { selector, preferred }: NodeRanking,
  ): Promise<NodeProbeResult> {
    const result = refusal(node, probe) ?? (await this.#queue.send(node, probe));
    if (result.state === 'unknown') selector.avoid(node.id);
    else preferred.add(node.id);
    const isRemoved = node.isMissing && memberId.safeParse(node.name).success;
    return { ...result, node: isRemoved ? 'a removed node' : node.name };
  }
}

/** An older agent rejects a whole request if it does not know one of its probes. */
function refusal(
  { name, isMissing, capabilities }: ProbingNode,
  probe: MonitorProbe,
): ProbeResult | undefined {
  if (isMissing) return noResult('probing node not found; edit the monitor to choose another');
  const needed = capabilityFor(probe);
  return lacks(capabilities, needed)
    ? noResult(`The agent on ${name} does not support ${CAPABILITIES[needed]}. Upgrade it.`)
    : undefined;
}
