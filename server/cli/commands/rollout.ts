import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import type { ValuesOf } from '@/common/node/cli/command';
import {
  ROLLOUT_NODE_LABELS,
  ROLLOUT_STATE_LABELS,
  type RolloutNodeRow,
  type RolloutPlan,
  type RolloutView,
  rolloutPlan,
} from '@/common/packs/rollout';
import { confirmedText, holdText } from '@/common/packs/rollout-text';
import { type CliTools, defineCommand } from '../define-command';
import { duration, flag, reasonOption, revisionArgument, SCOPED_OPTIONS, text } from '../options';

type Options = ValuesOf<typeof SCOPED_OPTIONS>;

/** Options shared by a push and an edit of a running rollout. */
export type PlanOptions = ValuesOf<typeof PLAN_OPTIONS>;

export const PLAN_OPTIONS = {
  waves: text('list', 'Waves, such as "1, 10%, all" or "zone:lyon, linux & !db, all".').optional(),
  hold: duration('Time that nodes must stay healthy before the next wave.').optional(),
  offlineTimeout: duration('Time to wait for offline nodes.').optional(),
  pauseOnNewFailure: flag('Pause when a new check or service fails on a canary. Implies waves.'),
  away: duration('Alias of --offline-timeout.').optional(),
};

export const ROLLOUT_COMMANDS = [
  defineCommand({
    path: 'packs rollout status',
    summary: 'Show rollout progress.',
    options: SCOPED_OPTIONS,
    arguments: {},
    run: (given) => status(given, given.options),
  }),
  defineCommand({
    path: 'packs rollout pause',
    summary: 'Pause the rollout.',
    options: SCOPED_OPTIONS,
    arguments: {},
    async run({ options, ...tools }) {
      await tools.client(options).api.rollouts.pause.mutate({ scope: options.scope });
      await status(tools, options);
    },
  }),
  defineCommand({
    path: 'packs rollout resume',
    summary: 'Resume the rollout.',
    options: SCOPED_OPTIONS,
    arguments: {},
    async run({ options, ...tools }) {
      await tools.client(options).api.rollouts.resume.mutate({ scope: options.scope });
      await status(tools, options);
    },
  }),
  defineCommand({
    path: 'packs rollout finish',
    summary: 'Deploy to all remaining nodes now, without further waves or automatic rollback.',
    options: SCOPED_OPTIONS,
    arguments: {},
    async run({ options, ...tools }) {
      await tools.client(options).api.rollouts.finish.mutate({ scope: options.scope });
      await status(tools, options);
    },
  }),
  defineCommand({
    path: 'packs rollout approve',
    summary: "Approve another user's push.",
    options: SCOPED_OPTIONS,
    arguments: { revision: revisionArgument.describe('Revision number that you reviewed.') },
    async run({ options, arguments: { revision }, ...tools }) {
      const { scope } = options;
      await tools.client(options).api.rollouts.approve.mutate({ scope, revision });
      await status(tools, options);
    },
  }),
  defineCommand({
    path: 'packs rollout abort',
    summary: 'Abort the rollout and roll back. Changes that cannot be undone raise an alert.',
    options: { ...SCOPED_OPTIONS, reason: reasonOption },
    arguments: {},
    async run({ options, ...tools }) {
      const { scope, reason } = options;
      await tools.client(options).api.rollouts.abort.mutate({ scope, reason });
      await status(tools, options);
    },
  }),
  defineCommand({
    path: 'packs rollout edit',
    summary: 'Edit the remaining waves and timing.',
    options: { ...SCOPED_OPTIONS, ...PLAN_OPTIONS },
    arguments: {},
    async run({ options, ...tools }) {
      const { scope } = options;
      const { api } = tools.client(options);
      const [last] = await api.rollouts.list.query({ scope });
      const plan = planOf(options, last?.plan);
      if (plan === undefined)
        throw new AppError('INVALID', 'Specify --waves, --hold or --offline-timeout.');
      await api.rollouts.edit.mutate({ scope, plan });
      await status(tools, options);
    },
  }),
];

/**
 * Returns no plan if no rollout option was given.
 * @param before supplies the values of omitted options
 */
export function planOf(
  { waves, hold, offlineTimeout, away = offlineTimeout, pauseOnNewFailure }: PlanOptions,
  before: Partial<RolloutPlan> = {},
): RolloutPlan | undefined {
  if ([waves, hold, away].every((value) => value === undefined) && !pauseOnNewFailure)
    return undefined;
  const { data, error } = rolloutPlan.safeParse({
    ...before,
    ...(waves !== undefined && { waves: waves.split(',') }),
    ...(hold !== undefined && { holdMs: hold }),
    ...(away !== undefined && { awayMs: away }),
    ...(pauseOnNewFailure && { pauseOnNewFailure }),
  });
  if (data !== undefined) return data;
  const [issue] = error.issues;
  const part = issue?.path[0] === 'waves' ? `wave ${Number(issue.path[1] ?? 0) + 1}` : 'timing';
  throw new AppError('INVALID', `Invalid rollout plan: ${part}: ${issue?.message}`);
}

async function status({ client, out }: CliTools, options: Options): Promise<void> {
  const { scope, json } = options;
  const rollouts = await client(options).api.rollouts.list.query({ scope });
  if (json) return out.json(rollouts);
  const [last] = rollouts;
  if (last === undefined) return out.line(`No rollouts for ${scope}.`);
  out.line(summaryOf(last));
  if (last.reason !== '') out.line(last.reason);
  out.table(
    ['wave', 'node', 'state', 'reason'],
    last.nodes.map((node) => [
      String(node.wave),
      node.name,
      stateOf(node),
      [node.rollbackReason, node.reason, ...(node.newFailures ?? [])].filter(Boolean).join('; '),
    ]),
  );
  for (const { name, rule, text } of last.undoings) out.line(`${name}: ${rule}: ${text}`);
}

function stateOf({ state, rollback }: RolloutNodeRow): string {
  if (rollback === 'unconfirmed') return 'rollback not confirmed';
  if (rollback !== 'confirmed') return ROLLOUT_NODE_LABELS[state].toLowerCase();
  return state === 'failed' ? 'failed, rolled back' : 'rolled back';
}

function summaryOf(rollout: RolloutView): string {
  const { revision, scope, state, wave, plan, unconfirmedRollbacks } = rollout;
  const label = unconfirmedRollbacks > 0 ? 'stopped' : ROLLOUT_STATE_LABELS[state];
  const what = `Revision ${revision} of ${scope} is ${label}: ${confirmedText(rollout)}`;
  const hold = holdText(rollout);
  const missing = rollout.fleet - rollout.applied;
  if (state === 'done' && missing > 0)
    return `${what}. It is not confirmed on ${formatPlural(missing, 'node')}.`;
  if (hold === '') return `${what}.`;
  return `${what}, wave ${wave} (${plan.waves[wave - 1] ?? 'all'}) of ${plan.waves.join(', ')}; ${hold}.`;
}
