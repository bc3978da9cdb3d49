import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  CLOSED_VISIBLE_MS,
  type ConnectionSample,
  connectionSample,
  SAMPLE_LIMITS,
} from '@/common/monitoring/connection-sample';
import type { Sql } from '@/server/db/database';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { ClientMatcher, type ServiceUse } from './client-matcher';
import { findSampledNodes, type SampledNode } from './client-queries';
import { saveServiceClients } from './service-client-store';

export interface ClientSamplerDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly log: Log;
  readonly ask: RequestNode;
}

/** The pause between calls of `run`. */
export const SAMPLER_PAUSE_MS = 15_000;
export const SAMPLE_INTERVAL_MS = 120_000;
const PARALLEL_MAX = 16;
const TIMEOUT_MS = 6_000;
/** Each run samples this many nodes, or a sixth of a larger fleet. */
const BATCH_MIN = 32;

/** A use that only the member has listed. It may be a connection of the client's agent. */
interface UnconfirmedUse extends ServiceUse {
  readonly seenMs: number;
}

interface NodeState {
  dueMs: number;
  /** Its services and their ports. A new one makes it due. */
  readonly knownSockets: Set<string>;
  /** The services that it was seen to connect to. A new one makes it due. */
  readonly knownRoles: Set<string>;
  /** From its last sample. The database has only a node's main addresses. */
  addresses: readonly string[];
  /** By role. */
  readonly unconfirmed: Map<string, UnconfirmedUse>;
}

interface Fleet {
  readonly matcher: ClientMatcher;
  readonly ports: number[];
}

/**
 * Finds the clients of services in samples of each node's TCP connections. A short connection
 * remains listed only on the side that closed first, so the member's side counts too, once the
 * client's agent has confirmed that the connection was not its own.
 */
export class ClientSampler {
  readonly #deps: ClientSamplerDeps;
  #states = new Map<string, NodeState>();

  constructor(deps: ClientSamplerDeps) {
    this.#deps = deps;
  }

  /** Samples the nodes that are due, and stores their use of services. */
  async run(signal: AbortSignal): Promise<void> {
    const { database, clock } = this.#deps;
    const nodes = await findSampledNodes(database, clock.wallMs());
    this.#states = new Map(nodes.map((node) => [node.id, this.#updatedState(node)]));
    const ports = portsOf(nodes);
    if (ports.length === 0) return;
    const addressed = nodes.map((node) => ({
      ...node,
      addresses: [...node.addresses, ...this.#stateOf(node.id).addresses],
    }));
    const fleet = { matcher: new ClientMatcher(addressed), ports };
    const found: ServiceUse[] = nodes.flatMap(({ id, isSupported }) =>
      isSupported ? [] : this.#drain(id),
    );
    for (const some of chunked(this.#dueNodes(nodes), PARALLEL_MAX)) {
      if (signal.aborted) return;
      found.push(...(await Promise.all(some.map((node) => this.#sample(node, fleet)))).flat());
    }
    const uses = found.filter(({ sourcePorts }) => sourcePorts.length > 0);
    await saveServiceClients(database, uses, clock.wallMs());
  }

  /** Call while another server samples. */
  reset(): void {
    this.#states.clear();
  }

  #stateOf(nodeId: string): NodeState {
    return (
      this.#states.get(nodeId) ?? {
        dueMs: 0,
        knownSockets: new Set(),
        knownRoles: new Set(),
        addresses: [],
        unconfirmed: new Map(),
      }
    );
  }

  #updatedState({ id, sockets }: SampledNode): NodeState {
    const state = this.#stateOf(id);
    for (const { roleId, port } of sockets) {
      if (!state.knownSockets.has(`${roleId} ${port}`)) state.dueMs = 0;
      state.knownSockets.add(`${roleId} ${port}`);
    }
    return state;
  }

  #dueNodes(nodes: readonly SampledNode[]): SampledNode[] {
    const nowMs = this.#deps.clock.nowMs();
    const dueMs = ({ id }: SampledNode): number => this.#stateOf(id).dueMs;
    return nodes
      .filter((node) => node.isSupported && node.isLive && dueMs(node) <= nowMs)
      .sort((one, other) => dueMs(one) - dueMs(other))
      .slice(0, Math.max(BATCH_MIN, Math.ceil(nodes.length / 6)));
  }

  /** @returns the node's own use of services */
  async #sample(node: SampledNode, { matcher, ports }: Fleet): Promise<ServiceUse[]> {
    const { clock, log } = this.#deps;
    const state = this.#stateOf(node.id);
    const unconfirmed = this.#drain(node.id);
    state.dueMs = clock.nowMs() + SAMPLE_INTERVAL_MS;
    try {
      const sample = await this.#request(node, ports, unconfirmed);
      state.addresses = sample.addresses;
      // An agent that has just started omits closed connections.
      if (sample.recordedMs < CLOSED_VISIBLE_MS)
        state.dueMs = clock.nowMs() + CLOSED_VISIBLE_MS - sample.recordedMs;
      const uses = matcher.match(node, sample);
      const own = uses.filter(({ nodeId }) => nodeId === node.id);
      for (const { roleId } of own) state.knownRoles.add(roleId);
      this.#awaitConfirmation(uses.filter(({ nodeId }) => nodeId !== node.id));
      return [...own, ...unconfirmed.map((use) => confirmed(use, sample, clock.nowMs()))];
    } catch (error) {
      if (!AppError.is(error)) throw error;
      log.debug('failed to sample connections', { node: node.id, reason: messageOf(error) });
      // A host that refuses this request also refuses to run probes.
      return error.code === 'FORBIDDEN' ? unconfirmed : [];
    }
  }

  async #request(
    node: SampledNode,
    remotePorts: number[],
    unconfirmed: readonly ServiceUse[],
  ): Promise<ConnectionSample> {
    const sourcePorts = unconfirmed.flatMap((use) => use.sourcePorts);
    const query = { remotePorts, localPorts: portsOf([node]), sourcePorts };
    const answer = await this.#deps.ask(
      node.id,
      { ask: 'sample-connections', ...query },
      { timeoutMs: TIMEOUT_MS },
    );
    return parseResponse(answer, bySchema(connectionSample));
  }

  #awaitConfirmation(uses: readonly ServiceUse[]): void {
    const seenMs = this.#deps.clock.nowMs();
    for (const use of uses) {
      const state = this.#stateOf(use.nodeId);
      // Members are merged, so that a probe of one cannot hide the real use of another.
      const earlier = state.unconfirmed.get(use.roleId);
      const all = new Set([...(earlier?.sourcePorts ?? []), ...use.sourcePorts]);
      const sourcePorts = [...all].slice(0, 2 * SAMPLE_LIMITS.sourcePorts);
      state.unconfirmed.set(use.roleId, { ...use, sourcePorts, seenMs: earlier?.seenMs ?? seenMs });
      if (!state.knownRoles.has(use.roleId)) state.dueMs = 0;
      state.knownRoles.add(use.roleId);
    }
  }

  /** Removes and returns as many of a node's unconfirmed uses as one request can hold. */
  #drain(nodeId: string): UnconfirmedUse[] {
    const { unconfirmed } = this.#stateOf(nodeId);
    const uses = [...unconfirmed.values()].slice(
      0,
      SAMPLE_LIMITS.ports / (2 * SAMPLE_LIMITS.sourcePorts),
    );
    unconfirmed.clear();
    return uses;
  }
}

/** The use without the connections that are, or may be, the agent's own. */
function confirmed(use: UnconfirmedUse, sample: ConnectionSample, nowMs: number): ServiceUse {
  const isRecorded = nowMs - use.seenMs + CLOSED_VISIBLE_MS <= sample.recordedMs;
  const sourcePorts = use.sourcePorts.filter(
    (port) => isRecorded && !sample.agentPorts.includes(port),
  );
  return { ...use, sourcePorts };
}

function portsOf(nodes: readonly SampledNode[]): number[] {
  const ports = nodes.flatMap(({ sockets }) => sockets.map(({ port }) => port));
  return [...new Set(ports)].slice(0, SAMPLE_LIMITS.ports);
}
