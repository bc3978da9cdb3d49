import type { Clock } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import type { Log } from '@/common/base/log';
import type { ObservedNode, Rollout, RolloutNode } from '@/common/packs/rollout-progress';
import type { MemberProbe, MemberProber } from '@/common/packs/service-health';
import type { ClientNode } from './client-queries';
import { isImminent } from './convergence-signals';
import type { ReportingNode } from './node-health-queries';
import {
  clientProbeSignals,
  isBaseline,
  keyOf,
  probeSignals,
  START_MS,
  type TimedSignal,
} from './service-signals';

export interface ServiceWatchDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly memberProber: MemberProber;
}

/** What was seen of an updated node since it last changed. */
interface QuietPeriod {
  /** The node's outstanding steps. Any difference starts a new period. */
  readonly mark: string;
  readonly sinceMs: number;
  readonly failingSinceMs: Map<string, number>;
  probed?: { readonly atMs: number; readonly probes: readonly MemberProbe[] };
  isProbing?: boolean;
  isFailing?: boolean;
}

const BASELINE_AGE_MS_MAX = 15_000;
/** Probes run in every round for this long after a change, and while one fails. */
const CLOSE_WATCH_MS = MINUTE_MS;
const PROBE_INTERVAL_MS = 30_000;

/**
 * Compares the services of one rollout's nodes, and of their clients, before and after their change.
 * Failures count only while a node is not changing. Timers are in memory, so a server restart can
 * only lengthen them.
 */
export class ServiceWatch {
  readonly #deps: ServiceWatchDeps;
  readonly #periods = new Map<string, QuietPeriod>();
  #baselines = new Map<string, readonly MemberProbe[]>();
  #baselinesMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ServiceWatchDeps) {
    this.#deps = deps;
  }

  /** Probes the nodes that are about to be sent the revision, and their clients. */
  async takeBaselines(
    nodeIds: readonly string[],
    clients: ReadonlyMap<string, readonly ClientNode[]>,
  ): Promise<void> {
    const clientsOf = (id: string): string[] => (clients.get(id) ?? []).map(({ nodeId }) => nodeId);
    const probed = [...new Set([...nodeIds, ...nodeIds.flatMap(clientsOf)])];
    const probes = (await this.#deps.memberProber.probe(probed)).filter(isBaseline);
    const byMember = grouped(probes, ({ memberId }) => memberId);
    const of = (id: string): readonly MemberProbe[] => byMember.get(id) ?? [];
    // The change cannot affect the paths from other nodes to a client.
    const localOf = (id: string): MemberProbe[] => of(id).filter(({ isLocal }) => isLocal);
    this.#baselines = new Map(
      nodeIds.map((id) => [id, [...of(id), ...clientsOf(id).flatMap(localOf)]]),
    );
    this.#baselinesMs = this.#deps.clock.nowMs();
  }

  /** @returns undefined if one of these nodes has not been probed just now */
  withBaselines(rollout: Rollout, nodeIds: readonly string[]): Rollout | undefined {
    const isRecent = this.#deps.clock.nowMs() - this.#baselinesMs < BASELINE_AGE_MS_MAX;
    if (!nodeIds.every((nodeId) => isRecent && this.#baselines.has(nodeId))) return undefined;
    const nodes = rollout.nodes.map((node) =>
      nodeIds.includes(node.nodeId)
        ? { ...node, probes: this.#baselines.get(node.nodeId) ?? [] }
        : node,
    );
    return { ...rollout, nodes };
  }

  /** Adds the results of probes to the nodes' signals, and confirms the failures that have lasted. */
  observe(updated: readonly RolloutNode[], nodes: readonly ReportingNode[]): ObservedNode[] {
    const byId = new Map(updated.map((node) => [node.nodeId, node]));
    const isWaveChanging = nodes.some(
      (node) => node.steps.some(isImminent) || byId.get(node.nodeId)?.state === 'handed',
    );
    return nodes.map((node) => {
      const own = byId.get(node.nodeId);
      if (own?.state !== 'taken') return node;
      const period = this.#periodOf(node);
      const probes = probedSignals(own, period.probed?.probes);
      period.isFailing = probes.length > 0;
      const reported = node.signs
        .map((sign) => awaitingDependency(sign, isWaveChanging))
        .map(
          (sign): TimedSignal =>
            sign.key.startsWith('role:') ? { ...sign, isNew: !(sign.key in own.known) } : sign,
        );
      const isRestarting =
        isWaveChanging || probes.some(({ clientId, confirmMs }) => !clientId && confirmMs);
      const signals = [...reported, ...probes].flatMap((sign) => {
        if (sign.clientId === undefined) return sign;
        if (sign.isNew || isProbedItself(byId.get(sign.clientId))) return [];
        // A client cannot work before the services that it uses do.
        return isRestarting ? { ...sign, confirmMs: undefined } : sign;
      });
      return { ...node, signs: this.#confirmed(signals, period) };
    });
  }

  /** Starts the probes that are due. A later `observe` uses their results. */
  probeDue(updated: readonly RolloutNode[]): void {
    const { clock, log, memberProber } = this.#deps;
    const atMs = clock.nowMs();
    const due = updated.flatMap(({ nodeId, state, probes = [] }) => {
      const period = this.#periods.get(nodeId);
      const isWatched = state === 'taken' && probes.length > 0;
      return isWatched && period && isProbeDue(period, atMs) ? [{ probes, period }] : [];
    });
    if (due.length === 0) return;
    for (const { period } of due) period.isProbing = true;
    void memberProber
      .repeat([...new Map(due.flatMap(({ probes }) => probes.map(withId))).values()])
      .then((results) => {
        const byId = new Map(results.map(withId));
        for (const { probes, period } of due)
          period.probed = { atMs, probes: probes.flatMap((probe) => byId.get(idOf(probe)) ?? []) };
      })
      .catch((error: unknown) => log.warn('failed to probe a wave', { reason: messageOf(error) }))
      .finally(() => {
        for (const { period } of due) period.isProbing = false;
      });
  }

  /** A node that is changing starts a new period in every round, which is not kept. */
  #periodOf({ nodeId, steps, definedRoles }: ReportingNode): QuietPeriod {
    const isDraining = definedRoles.some((role) => role.isDraining);
    const isChanging = steps.some(
      (step) =>
        step.code === 'pending' || (isDraining && isImminent(step) && step.code !== 'verifying'),
    );
    const mark = steps.map(({ rules, rule, code }) => `${rules} ${rule} ${code}`).join();
    const known = this.#periods.get(nodeId);
    if (!isChanging && known?.mark === mark) return known;
    const period = { mark, sinceMs: this.#deps.clock.nowMs(), failingSinceMs: new Map() };
    if (isChanging) this.#periods.delete(nodeId);
    else this.#periods.set(nodeId, period);
    return period;
  }

  #confirmed(signals: readonly TimedSignal[], period: QuietPeriod): TimedSignal[] {
    const nowMs = this.#deps.clock.nowMs();
    const before = new Map(period.failingSinceMs);
    period.failingSinceMs.clear();
    return signals.map((signal) => {
      const { key, confirmMs } = signal;
      if (confirmMs === undefined) return signal;
      const seenMs = key.startsWith('probe:') ? (period.probed?.atMs ?? nowMs) : nowMs;
      const timer = `${key} ${confirmMs}`;
      const sinceMs = before.get(timer) ?? seenMs;
      period.failingSinceMs.set(timer, sinceMs);
      return { ...signal, isSure: seenMs - sinceMs >= confirmMs };
    });
  }
}

/** Nodes that share a client share its probes. */
function idOf(probe: MemberProbe): string {
  return `${probe.memberId} ${keyOf(probe)}`;
}

function withId(probe: MemberProbe): [string, MemberProbe] {
  return [idOf(probe), probe];
}

/** Whether the rollout has updated the node, and compares its services for that reason. */
function isProbedItself(node: RolloutNode | undefined): boolean {
  return node?.probes?.some(({ memberId }) => memberId === node.nodeId) === true;
}

function probedSignals(
  { nodeId, probes = [] }: RolloutNode,
  after: readonly MemberProbe[] | undefined,
): TimedSignal[] {
  const isOwn = ({ memberId }: MemberProbe): boolean => memberId === nodeId;
  const ofClients = probes.filter((probe) => !isOwn(probe));
  return [
    ...probeSignals(probes.filter(isOwn), after?.filter(isOwn)),
    ...clientProbeSignals(ofClients, after),
  ];
}

function isProbeDue(
  { isProbing, isFailing, probed, sinceMs }: QuietPeriod,
  nowMs: number,
): boolean {
  if (isProbing) return false;
  if (probed === undefined || isFailing || nowMs - sinceMs < CLOSE_WATCH_MS) return true;
  return nowMs - probed.atMs >= PROBE_INTERVAL_MS;
}

/** A rule that lacks another host's service fails only once that host has had time to start it. */
function awaitingDependency(signal: TimedSignal, isWaveChanging: boolean): TimedSignal {
  if (!signal.isDependent || !signal.isSure) return signal;
  const text = `${signal.text.replace(/\.$/, '')}. If this revision sets up that service on another node, put both nodes in the same wave`;
  return { ...signal, text, isSure: false, ...(!isWaveChanging && { confirmMs: START_MS }) };
}
