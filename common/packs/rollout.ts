import { z } from 'zod';
import { DAY_MS, MINUTE_MS } from '@/common/base/duration';
import { ExpressionError } from '@/common/expression/errors';
import { readWave } from './wave';

const wave = z
  .string()
  .trim()
  .min(1, 'expected a wave such as 1, 10%, zone:lyon, a group set, or all')
  .superRefine((text, context) => {
    try {
      readWave(text);
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      context.addIssue({ code: 'custom', message: error.sentence });
    }
  });

const offlineTimeoutMs = z
  .number()
  .int()
  .min(0)
  .max(30 * DAY_MS);

/** Waves and timing of a rollout. */
export const rolloutPlan = z
  .strictObject({
    /** Waves in order, such as `1`, `10%`, `all`. Remaining nodes follow the last wave. */
    waves: z.array(wave).min(1).max(20).default(['1', '10%', 'all']),
    /** How long updated nodes must stay healthy before the next wave. */
    holdMs: z
      .number()
      .int()
      .min(1_000)
      .max(7 * DAY_MS)
      .default(5 * MINUTE_MS),
    /** How long to wait for an offline node. Nodes that return later are updated unmonitored. */
    offlineTimeoutMs: offlineTimeoutMs.optional(),
    /** Pause when a check or service that the revision adds fails on an updated node. */
    pauseOnNewFailure: z.boolean().exactOptional(),
    /** The stored name of `offlineTimeoutMs`. */
    awayMs: offlineTimeoutMs.default(15 * MINUTE_MS),
  })
  .transform(({ offlineTimeoutMs: timeoutMs, ...plan }) => ({
    ...plan,
    awayMs: timeoutMs ?? plan.awayMs,
  }));

export type RolloutPlan = z.infer<typeof rolloutPlan>;

/**
 * `undone`: stopped, automatically or manually; each node confirms its own rollback. All states but `done` and `undone` are open,
 * and a scope has at most one open rollout.
 */
export const ROLLOUT_STATES = ['waiting', 'running', 'paused', 'done', 'undone'] as const;
export type RolloutState = (typeof ROLLOUT_STATES)[number];

export const ROLLOUT_STATE_LABELS: Readonly<Record<RolloutState, string>> = {
  waiting: 'waiting',
  running: 'running',
  paused: 'paused',
  done: 'done',
  undone: 'rolled back',
};

/**
 * `queued`: offline, deployed on return. `handed`: sent. `taken`: applied. `failed`: rejected or
 * degraded. `expired`: offline for too long.
 */
export const ROLLOUT_NODE_STATES = ['failed', 'queued', 'handed', 'taken', 'expired'] as const;
export type RolloutNodeState = (typeof ROLLOUT_NODE_STATES)[number];

export const ROLLOUT_NODE_LABELS: Readonly<Record<RolloutNodeState, string>> = {
  failed: 'Failed',
  queued: 'Offline, queued',
  handed: 'Sent',
  taken: 'Applied',
  expired: 'Offline too long',
};

/** A node in a started wave. */
export interface RolloutNodeRow {
  readonly nodeId: string;
  readonly name: string;
  /** 1 for the first. */
  readonly wave: number;
  readonly state: RolloutNodeState;
  readonly sinceMs: number;
  /** Why it failed or is pending; otherwise empty. */
  readonly reason: string;
  /** The failing checks and services that the revision adds. They cause no rollback. */
  readonly newFailures: readonly string[];
  /** Null unless the node was sent a revision that was then stopped. */
  readonly rollback: 'confirmed' | 'unconfirmed' | null;
  /** Why the rollback is not confirmed; otherwise empty. */
  readonly rollbackReason: string;
}

/** The prefix of an agent's report on changes reverted by a rollback. */
export function rolledBackText(scope: string, revision: number): string {
  return `revision ${revision} of ${scope} was rolled back: `;
}

/** The same prefix in stored events and reports from older agents. */
export function legacyRolledBackText(scope: string, revision: number): string {
  return `revision ${revision} of ${scope} was taken back: `;
}

/** Result of reverting a rule's changes after a rollback. */
export interface RolloutUndoing {
  readonly nodeId: string;
  readonly name: string;
  /** `linux.motd: text`. */
  readonly rule: string;
  readonly text: string;
  /** Manual remediation is required. */
  readonly isLeft: boolean;
}

/** A rollout. */
export interface RolloutView {
  readonly scope: string;
  readonly revision: number;
  /** The revision that started it. `revision` is higher once a change is deployed beside it. */
  readonly firstRevision: number;
  /** The previous revision; 0 for none. */
  readonly base: number;
  readonly plan: RolloutPlan;
  readonly state: RolloutState;
  /** Why it is in this state, or what it waits for. */
  readonly reason: string;
  /** Number of waves deployed. */
  readonly wave: number;
  /** Healthy time so far, towards `plan.holdMs`. */
  readonly heldMs: number;
  readonly author: string;
  readonly why: string;
  readonly createdMs: number;
  readonly changedMs: number;
  /** Number of nodes in scope. */
  readonly fleet: number;
  /** How many of them have reported that they run the revision. */
  readonly applied: number;
  /** How many nodes have not confirmed the rollback. */
  readonly unconfirmedRollbacks: number;
  readonly nodes: readonly RolloutNodeRow[];
  /** Rule changes reverted by a rollback. */
  readonly undoings: readonly RolloutUndoing[];
}

export function isOpen(state: RolloutState): boolean {
  return state !== 'done' && state !== 'undone';
}
