import { isDeepStrictEqual } from 'node:util';
import { AppError } from '@/common/base/errors';
import {
  ROLLOUT_STATE_LABELS,
  type RolloutPlan,
  type RolloutState,
  type RolloutView,
} from '@/common/packs/rollout';
import { frozenBy, type RolloutPolicyChange } from '@/common/packs/rollout-policy';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { authoriseRules } from '../authorise-rules';
import { revisionOf } from '../commit-revision';
import { authoriseRevision } from '../effects/authorise-effects';
import { findChanged, packsWithRules } from '../revision-store';
import { isSameSecret, listPackSecrets, OWNER_PREFIX } from '../secrets/secret-assignment';
import { findChangedSecrets } from '../secrets/secret-impacts';
import { authoriseFiles } from '../secrets/secret-service';
import {
  type ChangeTools,
  changeRollout,
  type MakeChange,
  type RolloutAction,
} from './change-rollout';
import { rollBack } from './roll-back';
import {
  firstRevisionOf,
  lockPolicy,
  readPolicy,
  type StoredRollout,
  savePolicy,
} from './rollout-store';
import { viewRollouts } from './rollout-view-queries';
import { tokenNeedsApproval } from './token-policy';

/** What the approver reviewed. */
export interface SeenRollout {
  readonly revision: number;
  /** Present if the waves were shown. */
  readonly plan?: RolloutPlan | undefined;
}

export type RolloutService = ReturnType<typeof createRolloutService>;

const SHOWN = 5;

/** User actions on rollouts. */
export function createRolloutService(deps: ChangeTools) {
  const { database, clock } = deps;
  const change = (scope: string, act: RolloutAction, by: Actor, make: MakeChange) =>
    changeRollout(deps, { scope, act, by }, make);
  return {
    /** The newest first. */
    list: (scope: string): Promise<readonly RolloutView[]> =>
      viewRollouts(database, scope, SHOWN, clock.wallMs()),

    /** Stops deploying to more nodes. Failures still trigger a rollback. */
    pause: (scope: string, by: Actor) =>
      change(scope, 'pause', by, (rollout) => {
        requireState(rollout, 'running');
        return { state: 'paused', reason: `paused by ${by.user.name}` };
      }),

    resume: (scope: string, by: Actor) =>
      change(scope, 'resume', by, (rollout) => {
        requireState(rollout, 'paused');
        return { state: 'running', reason: '' };
      }),

    /**
     * Deploys to all remaining nodes at once. Nothing is rolled back automatically afterwards.
     * @param seen the revision that the user saw, under any of its numbers
     */
    finish: (scope: string, seen: number | undefined, by: Actor) =>
      change(scope, 'finish', by, async (rollout, sql) => {
        requireFinishable(rollout, seen);
        if (await isBoundByApproval(sql, rollout, by)) {
          const message = 'These waves are approved. Only another user can skip them.';
          throw new AppError('FORBIDDEN', message);
        }
        const frozen = frozenBy(await readPolicy(sql), clock.wallMs());
        if (frozen !== undefined) throw new AppError('CONFLICT', `Packs are ${frozen}.`);
        return { state: 'done', reason: `finished early by ${by.user.name}` };
      }),

    /** Rolls back the nodes that have it. */
    abort: (scope: string, reason: string, by: Actor) =>
      change(scope, 'abort', by, async (rollout, sql) => {
        const why = `aborted by ${by.user.name}: ${reason}`;
        await rollBack(sql, deps, rollout, { reason: why, by });
        return { state: 'undone', reason: why };
      }),

    /**
     * @param seen the reviewed revision and waves
     * @throws {AppError} FORBIDDEN for its author; CONFLICT if it was replaced
     */
    approve: (scope: string, { revision, plan }: SeenRollout, by: Actor) =>
      change(scope, 'approve', by, async (rollout, sql) => {
        if (rollout.revision !== revision) {
          const message = `You approved revision ${revision}, but the current rollout is revision ${rollout.revision}. Review it first.`;
          throw new AppError('CONFLICT', message);
        }
        requireState(rollout, 'waiting');
        if (plan !== undefined && !isDeepStrictEqual(plan, rollout.plan)) {
          const message = `The waves changed to ${rollout.plan.waves.join(', ')}. Review them again.`;
          throw new AppError('CONFLICT', message);
        }
        if (rollout.authorId === by.user.id) {
          throw new AppError('FORBIDDEN', 'You cannot approve your own push.');
        }
        await authoriseApprover(sql, rollout, by, clock.wallMs());
        const changed = await findChanged(sql, scope, firstRevisionOf(rollout));
        authoriseRules(changed, by, clock.wallMs(), {
          ruled: await packsWithRules(sql),
          action: 'approve',
        });
        const before = (await revisionOf(sql, scope, rollout.base)).files;
        const after = (await revisionOf(sql, scope, revision)).files;
        await authoriseRevision(sql, { scope, before, after }, by);
        return { state: 'running', reason: '' };
      }),

    /** Changes the remaining waves and timings. */
    edit: (scope: string, plan: RolloutPlan, by: Actor) =>
      change(scope, 'edit', by, async (rollout, sql) => {
        const { wave, plan: before, state } = rollout;
        if (state !== 'waiting' && (await isBoundByApproval(sql, rollout, by))) {
          const message = 'These waves are approved. Only another user can change them.';
          throw new AppError('FORBIDDEN', message);
        }
        const isKept = before.waves.slice(0, wave).every((text, at) => plan.waves[at] === text);
        if (isKept) return { plan };
        const message = `The first ${wave} waves are deployed and cannot be changed: ${before.waves.slice(0, wave).join(', ')}.`;
        throw new AppError('CONFLICT', message);
      }),

    policy: () => readPolicy(database),

    savePolicy: (wanted: RolloutPolicyChange, by: Actor) => changePolicy(deps, wanted, by),
  };
}

/** Whether the actor must keep to the waves as they were approved. */
async function isBoundByApproval(sql: Sql, rollout: StoredRollout, by: Actor): Promise<boolean> {
  if (tokenNeedsApproval(by) || (rollout.needsApproval && by.source.kind === 'token')) return true;
  const needsApproval = rollout.needsApproval || (await readPolicy(sql)).needsApproval;
  return needsApproval && rollout.authorId === by.user.id;
}

/**
 * The approval that a token requires must come from a person. Approving a token's secrets for
 * files needs the same rights as approving its rules.
 */
async function authoriseApprover(
  sql: Sql,
  rollout: StoredRollout,
  by: Actor,
  nowMs: number,
): Promise<void> {
  if (by.source.kind === 'token' && (rollout.needsApproval || tokenNeedsApproval(by))) {
    const message = `This token cannot approve revision ${rollout.revision}. A second user must approve it in Packs → Deployments, or as root on the server host.`;
    throw new AppError('FORBIDDEN', message);
  }
  if (rollout.tokenId === '') return;
  const first = firstRevisionOf(rollout);
  const changed = await findChangedSecrets(sql, rollout.scope, first);
  const current = (await listPackSecrets(sql, OWNER_PREFIX)).filter((one) =>
    changed.some((other) => isSameSecret(one, other)),
  );
  authoriseFiles(
    [...changed, ...current].flatMap(({ destinations }) => destinations),
    by,
    nowMs,
    'approve',
  );
}

/** @throws {AppError} CONFLICT if the policy was changed concurrently */
function changePolicy(
  { database, audit }: Pick<ChangeTools, 'database' | 'audit'>,
  { before: seen, ...policy }: RolloutPolicyChange,
  by: Actor,
): Promise<void> {
  return database.transaction(async (sql) => {
    await lockPolicy(sql);
    const before = await readPolicy(sql);
    if (seen !== undefined && JSON.stringify(seen) !== JSON.stringify(before)) {
      const message = 'Another user changed the deployment policy. Review it and try again.';
      throw new AppError('CONFLICT', message);
    }
    await savePolicy(sql, policy);
    const target = { target: 'packs:policy', targetName: 'deployment policy' };
    await audit.record(sql, { by, action: 'rollout.policy', ...target, before, after: policy });
  });
}

function requireFinishable({ state, revision, superseded }: StoredRollout, seen = revision): void {
  if (![...superseded, revision].includes(seen)) {
    const message = `The current rollout is revision ${revision}, not ${seen}. Review it first.`;
    throw new AppError('CONFLICT', message);
  }
  if (state === 'waiting')
    throw new AppError('CONFLICT', `A second user must approve revision ${revision} first.`);
}

function requireState({ state, revision }: StoredRollout, wanted: RolloutState): void {
  if (state === wanted) return;
  throw new AppError(
    'CONFLICT',
    `Revision ${revision} is ${ROLLOUT_STATE_LABELS[state]}, not ${ROLLOUT_STATE_LABELS[wanted]}.`,
  );
}
