import {
  type Baseline,
  baselineOf,
  type HealthSignal,
  worseSignals,
} from '@/common/monitoring/health-signals';
import { impactKind, UNKNOWN_IMPACT } from './pack-impact';
import type { RolloutNodeState, RolloutPlan, RolloutState } from './rollout';
import type { MemberProbe } from './service-health';
import { selectWave, type WaveNode } from './wave-selection';

export interface RolloutSignal extends HealthSignal {
  /** The revision adds this check or service, so its failure may show an older problem. */
  readonly isNew?: boolean;
}

export type NewFailure = Pick<HealthSignal, 'key' | 'text'>;

/** The server's current view of a node. */
export interface ObservedNode extends Pick<WaveNode, 'impact' | 'roles'> {
  readonly nodeId: string;
  readonly name: string;
  /** `unsure`: not reporting, but not yet considered gone. */
  readonly presence: 'here' | 'gone' | 'unsure';
  /** Applied revision; 0 for none. */
  readonly revision: number;
  /** Last rejected revision; 0 for none. */
  readonly refused: number;
  /** The rejection reason, or the error of a revision being retried. */
  readonly refusal: string;
  readonly groups: ReadonlySet<string>;
  readonly signs: readonly RolloutSignal[];
}

export interface RolloutNode {
  readonly nodeId: string;
  readonly wave: number;
  readonly state: RolloutNodeState;
  readonly sinceMs: number;
  readonly reason: string;
  /** Ranks of pre-existing problems by key. They are not attributed to the revision. */
  readonly known: Baseline;
  /** The earlier number of this rollout that the node keeps until the rollout ends. */
  readonly pinned?: number | null;
  /** It may have applied the revision, even if it went offline without reporting that. */
  readonly isSent?: boolean;
  /** The probes of its services that succeeded just before it was sent the revision. */
  readonly probes?: readonly MemberProbe[];
  readonly newFailures?: readonly NewFailure[];
  /** The checks that were edited beside the rollout since then. `linux.*` is a whole pack. */
  readonly editedChecks?: readonly string[];
}

/** The state needed to resume a rollout after any interruption. */
export interface Rollout {
  readonly revision: number;
  readonly plan: RolloutPlan;
  readonly state: RolloutState;
  readonly reason: string;
  /** Number of waves deployed. */
  readonly wave: number;
  readonly heldMs: number;
  /** Wall time of the last evaluation. */
  readonly lookedMs: number;
  readonly nodes: readonly RolloutNode[];
}

/** An online node applies a revision within seconds, unless its agent does not support packs. */
const APPLY_MS_MAX = 5 * 60_000;
const NOT_APPLIED = 'revision not applied yet';
/** The maximum wait for a first result, such as that of a passive check. */
const FIRST_RESULT_MS_MAX = 10 * 60_000;
/**
 * Unobserved time, from server downtime or a clock jump, counts towards neither the healthy period
 * nor node timeouts.
 */
const EVALUATION_GAP_MS_MAX = 15_000;

/**
 * Evaluates the updated nodes. Any regression rolls back the whole rollout.
 * @param observed nodes in started waves; absent nodes were removed
 */
export function evaluateRollout(
  rollout: Rollout,
  observed: ReadonlyMap<string, ObservedNode>,
  nowMs: number,
): Rollout {
  if (rollout.state !== 'running' && rollout.state !== 'paused') return rollout;
  const passedMs = Math.min(Math.max(0, nowMs - rollout.lookedMs), EVALUATION_GAP_MS_MAX);
  const unseenMs = nowMs - rollout.lookedMs - passedMs;
  const nodes = rollout.nodes.flatMap((node) => {
    const seen = observed.get(node.nodeId);
    const known = unseenMs === 0 ? node : { ...node, sinceMs: node.sinceMs + unseenMs };
    return seen === undefined ? [] : [evaluateNode(known, seen, rollout, nowMs)];
  });
  const evaluated = { ...rollout, nodes, lookedMs: nowMs };
  const failed = nodes.find(({ state }) => state === 'failed');
  if (failed !== undefined) {
    const name = observed.get(failed.nodeId)?.name ?? failed.nodeId;
    return { ...evaluated, state: 'undone', reason: `${name}: ${failed.reason}` };
  }
  if (rollout.state === 'paused') return evaluated;
  const doubtful = nodes.find(({ reason }) => reason !== '');
  const name = observed.get(doubtful?.nodeId ?? '')?.name;
  const reason = doubtful === undefined ? '' : `${name}: ${doubtful.reason}`;
  // A node that just received it, or has pending changes, is watched for the full period.
  const isBegun = ({ nodeId, state }: RolloutNode) =>
    state === 'handed' ||
    (state === 'taken' && observed.get(nodeId)?.signs.some(({ isAhead }) => isAhead === true));
  if (nodes.some(isBegun)) return { ...evaluated, heldMs: 0, reason };
  // A large fleet always has some unconfirmed check. It blocks the next wave but not the timer.
  const heldMsMax = doubtful === undefined ? rollout.plan.holdMs : rollout.plan.holdMs - 1;
  return { ...evaluated, heldMs: Math.min(rollout.heldMs + passedMs, heldMsMax), reason };
}

function evaluateNode(
  node: RolloutNode,
  seen: ObservedNode,
  rollout: Rollout,
  nowMs: number,
): RolloutNode {
  switch (node.state) {
    case 'queued':
      if (seen.presence === 'here' && rollout.state === 'running')
        return markSent(node, seen, nowMs);
      if (nowMs - node.sinceMs < rollout.plan.awayMs) return node;
      return become(node, ['expired', ''], nowMs);
    case 'handed':
      return become(node, takes(node, seen, node.pinned ?? rollout.revision, nowMs), nowMs);
    case 'taken': {
      const newFailures = worseThanBefore(node, seen)
        .filter(({ isNew, isSure }) => isNew && isSure)
        .map(({ key, text }) => ({ key, text }));
      return become({ ...node, newFailures }, status(node, seen, rollout.plan, nowMs), nowMs);
    }
    default:
      return node;
  }
}

type Status = readonly [state: RolloutNodeState, reason: string];

function become(node: RolloutNode, [state, reason]: Status, nowMs: number): RolloutNode {
  return { ...node, state, reason, sinceMs: state === node.state ? node.sinceMs : nowMs };
}

/** Evaluates a node that was sent the revision. */
function takes(
  { sinceMs }: RolloutNode,
  { refused, refusal, presence, ...seen }: ObservedNode,
  revision: number,
  nowMs: number,
): Status {
  if (refused === revision) return ['failed', `revision rejected: ${refusal}`];
  if (seen.revision === revision) return ['taken', 'revision just applied'];
  if (presence === 'gone') return ['queued', ''];
  const isLate = presence === 'here' && nowMs - sinceMs >= APPLY_MS_MAX;
  // Ignore rejections of other revisions.
  const detail = refused === 0 && refusal !== '' ? `: ${refusal}` : '';
  if (!isLate) return ['handed', `${NOT_APPLIED}${detail}`];
  return ['failed', `online, but did not apply the revision within five minutes${detail}`];
}

/** An edited check counts as a new one, because its failure may be the edit's. */
function worseThanBefore(
  { known, editedChecks = [] }: RolloutNode,
  { signs }: ObservedNode,
): RolloutSignal[] {
  const isEdited = (key: string): boolean =>
    editedChecks.some((check) =>
      check.endsWith('*')
        ? key.startsWith(`check:${check.slice(0, -1)}`)
        : key === `check:${check}`,
    );
  return worseSignals(known, signs, 'ok').map((signal) =>
    isEdited(signal.parent ?? signal.key) ? { ...signal, isNew: true } : signal,
  );
}

/** A node's health on the revision. */
function status(
  node: RolloutNode,
  seen: ObservedNode,
  { pauseOnNewFailure }: RolloutPlan,
  nowMs: number,
): Status {
  const { presence, signs } = seen;
  if (presence === 'gone') return ['failed', 'stopped reporting after applying the revision'];
  if (presence === 'unsure') return ['taken', 'no recent reports'];
  // A new failure that is about to pause the rollout holds the wave until it is confirmed.
  const fresh = worseThanBefore(node, seen).filter(
    ({ isNew, isSure, rank }) =>
      !isNew || (pauseOnNewFailure && !isSure && rank < RANK_OF_NO_RESULT),
  );
  const worse = fresh.find(({ isSure }) => isSure);
  if (worse !== undefined) return ['failed', worse.text];
  const isWaitedFor = nowMs - node.sinceMs < FIRST_RESULT_MS_MAX;
  const doubt =
    signs.find(({ isAhead }) => isAhead) ??
    fresh.find(({ rank }) => rank < RANK_OF_NO_RESULT || isWaitedFor);
  return ['taken', doubt?.text ?? ''];
}

/** Rank of a check without a result, the least severe signal. */
export const RANK_OF_NO_RESULT = 4;

/** Pauses for a check that fails on its first node, so that resuming accepts it on later ones. */
export function pausedByNewFailure(
  before: Rollout,
  after: Rollout,
  observed: ReadonlyMap<string, ObservedNode>,
): Rollout {
  if (after.state !== 'running' || !after.plan.pauseOnNewFailure) return after;
  const shown = new Set(
    before.nodes.flatMap(({ newFailures = [] }) => newFailures.map(({ key }) => key)),
  );
  for (const { nodeId, newFailures = [] } of after.nodes) {
    const failure = newFailures.find(({ key }) => !shown.has(key));
    if (failure === undefined) continue;
    const name = observed.get(nodeId)?.name ?? nodeId;
    const reason = `paused, because a new check or service fails on ${name}: ${failure.text}`;
    return { ...after, state: 'paused', reason };
  }
  return after;
}

/** Whether the current wave has applied a revision that affects none of its online nodes. */
export function isUnaffectedWave(
  { state, reason, wave, nodes }: Rollout,
  observed: ReadonlyMap<string, ObservedNode>,
): boolean {
  const isUnaffected = ({ nodeId, state: own }: RolloutNode): boolean =>
    own === 'taken' && impactKind(observed.get(nodeId)?.impact ?? UNKNOWN_IMPACT) === 'none';
  const sent = nodes.filter((node) => node.wave === wave && node.isSent);
  return state === 'running' && reason === '' && sent.every(isUnaffected);
}

/** Whether the next wave is due, or the end. */
export function isDue({ state, wave, heldMs, plan }: Rollout): boolean {
  return state === 'running' && (wave === 0 || heldMs >= plan.holdMs);
}

/**
 * Deploys to the next non-empty wave, or to more canaries.
 * The rollout ends after the last, once no node is pending.
 * @param fleet all nodes in the scope
 */
export function release(rollout: Rollout, fleet: readonly ObservedNode[], nowMs: number): Rollout {
  const touched = new Set(rollout.nodes.map(({ nodeId }) => nodeId));
  const rest = fleet.filter(({ nodeId }) => !touched.has(nodeId));
  const unsure = rest.find(({ presence }) => presence === 'unsure');
  if (unsure !== undefined) {
    const reason = `${unsure.name}: connection status not known yet`;
    return { ...rollout, reason };
  }
  const sent = new Set(
    rollout.nodes.filter(({ state }) => state === 'taken').map(({ nodeId }) => nodeId),
  );
  const candidate = (node: ObservedNode): WaveNode => ({
    ...node,
    isHere: node.presence === 'here',
  });
  const selection = selectWave(rollout.plan.waves, rollout.wave, {
    canaries: fleet.filter(({ nodeId }) => sent.has(nodeId)).map(candidate),
    rest: rest.map(candidate),
    size: fleet.length,
  });
  if (selection !== undefined) {
    const { wave } = selection;
    const ids = new Set(selection.nodes.map(({ nodeId }) => nodeId));
    const next = rest.filter(({ nodeId }) => ids.has(nodeId));
    const nodes = next.map((seen) => enter(seen, wave, nowMs));
    return {
      ...rollout,
      wave,
      heldMs: 0,
      lookedMs: nowMs,
      reason: '',
      nodes: [...rollout.nodes, ...nodes],
    };
  }
  const offline = rollout.nodes.filter(({ state }) => state === 'queued').length;
  if (offline === 0) return { ...rollout, state: 'done', reason: untestedText(rollout) };
  return { ...rollout, reason: `applied on all online nodes; waiting for ${offline} offline` };
}

function untestedText({ nodes }: Rollout): string {
  if (nodes.length === 0 || nodes.some(({ state }) => state !== 'expired')) return '';
  return 'ended untested, because every node stayed offline; each gets the revision when it returns, without a wave';
}

function enter(seen: ObservedNode, wave: number, nowMs: number): RolloutNode {
  const node = { nodeId: seen.nodeId, wave, sinceMs: nowMs, reason: '', known: {} };
  if (seen.presence === 'here') return markSent({ ...node, state: 'handed' }, seen, nowMs);
  return { ...node, state: 'queued' };
}

function markSent(node: RolloutNode, { signs }: ObservedNode, nowMs: number): RolloutNode {
  const known = baselineOf(signs);
  return { ...node, state: 'handed', sinceMs: nowMs, reason: NOT_APPLIED, known, isSent: true };
}
