import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import {
  BLOCKED_CODES,
  type HoldCode,
  type OutstandingStep,
  WAITING_CODES,
} from '@/common/compliance/convergence';

const REPORTED_MAX = 200;
const LISTED_MAX = 20;
const TEXT_LENGTH = 400;
const text = machineText(TEXT_LENGTH);

/** A node's enforced rules and generators that are not compliant. */
export const outstandingReport = z.object({
  total: z.number().int().min(0),
  steps: z
    .array(
      z.object({
        pack: text,
        rules: text,
        rule: text,
        code: z.enum([...WAITING_CODES, ...BLOCKED_CODES]).catch('unknown'),
        reason: text,
      }),
    )
    .max(REPORTED_MAX),
});

export type OutstandingReport = z.infer<typeof outstandingReport>;

export interface NodeConvergence {
  /** `unknown`: the agent is too old to report it. */
  readonly state: 'converged' | 'waiting' | 'blocked' | 'unknown';
  /** The cause; null if it has converged. */
  readonly code:
    | HoldCode
    | 'rejected'
    | 'partial'
    | 'offline'
    | 'wave'
    | 'revision'
    | 'old-agent'
    | null;
  readonly reason: string;
  /** The first 20 outstanding rules and generators. */
  readonly steps: readonly OutstandingStep[];
}

interface DeployedNode {
  readonly status: 'applied' | 'pending' | 'rejected' | 'partial';
  readonly problem: string;
  readonly isLive: boolean;
  /** A rollout has not reached it yet. */
  readonly awaitsWave: boolean;
  /** Its agent is too old to receive an edit that was made beside a rollout. */
  readonly isPinned?: boolean;
  readonly outstanding: OutstandingReport | null;
}

function isBlocked(code: HoldCode): boolean {
  return BLOCKED_CODES.some((each) => each === code);
}

/** A pending step may still resolve the blocked ones, and another host may resolve a dependency. */
function rank({ code }: OutstandingStep): number {
  if (code === 'pending') return 0;
  return code === 'dependency' ? 3 : 2 - Number(isBlocked(code));
}

/** The first step decides a node's state. */
export function toOutstandingReport(steps: readonly OutstandingStep[]): OutstandingReport {
  const cut = (value: string): string =>
    value.slice(0, TEXT_LENGTH).replace(/[\p{Cc}\p{Cs}]/gu, ' ');
  return {
    total: steps.length,
    steps: steps
      .toSorted((a, b) => rank(a) - rank(b))
      .slice(0, REPORTED_MAX)
      .map(({ pack, rules, rule, code, reason }) => ({
        pack,
        code,
        rules: cut(rules),
        rule: cut(rule),
        reason: cut(reason),
      })),
  };
}

export function stepText({ rules, rule, code, reason }: OutstandingStep): string {
  return `${rules}, ${rule}: ${reason || code}`;
}

/** Whether a node is in the state that the newest revision describes. */
export function convergenceOf({
  status,
  problem,
  isLive,
  awaitsWave,
  isPinned,
  outstanding,
}: DeployedNode): NodeConvergence {
  const of = (
    state: NodeConvergence['state'],
    code: NodeConvergence['code'],
    reason: string,
  ): NodeConvergence => ({ state, code, reason, steps: [] });
  if (status === 'rejected' || status === 'partial') return of('blocked', status, problem);
  if (!isLive) return of('waiting', 'offline', `The node is offline. ${problem}`.trim());
  if (status === 'pending')
    return of('waiting', 'revision', problem || 'The latest revision has not been loaded yet.');
  if (awaitsWave) return of('waiting', 'wave', 'The rollout has not reached this node yet.');
  if (isPinned)
    return of('waiting', 'wave', 'This older agent gets the latest edit when the rollout ends.');
  if (outstanding === null)
    return of('unknown', 'old-agent', 'The agent does not report convergence. Upgrade it.');
  const { steps, total } = outstanding;
  const [first] = steps;
  if (first === undefined) return of('converged', null, '');
  return {
    state: isBlocked(first.code) ? 'blocked' : 'waiting',
    code: first.code,
    reason: `${stepText(first)}${total > 1 ? ` (and ${total - 1} more)` : ''}`,
    steps: steps.slice(0, LISTED_MAX),
  };
}

/** A node whose rules lack another host's service waits while other nodes are still converging. */
export function withDependenciesAwaited<
  Node extends { readonly isLive: boolean; readonly convergence: NodeConvergence },
>(nodes: readonly Node[]): readonly Node[] {
  if (!nodes.some(({ isLive, convergence }) => isLive && convergence.state === 'waiting'))
    return nodes;
  return nodes.map((node) =>
    node.convergence.code === 'dependency'
      ? { ...node, convergence: { ...node.convergence, state: 'waiting' } }
      : node,
  );
}
