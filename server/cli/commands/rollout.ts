import type { Command } from 'commander';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import {
  isOpen,
  ROLLOUT_STATE_LABELS,
  type RolloutNodeState,
  type RolloutPlan,
  type RolloutView,
  rolloutPlan,
} from '@/common/packs/rollout';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';
import { durationArgument } from '../duration-argument';
import { revisionArgument } from '../revision-argument';

const NODE_STATE_LABELS: Readonly<Record<RolloutNodeState, string>> = {
  failed: 'failed',
  queued: 'queued',
  handed: 'sent',
  taken: 'applied',
  expired: 'expired',
};

interface Options extends LocationOptions, JsonOption {
  readonly scope: string;
}

/** Options shared by a push and an edit of a running rollout. */
export interface PlanOptions {
  readonly waves?: string;
  readonly hold?: number;
  readonly offlineTimeout?: number;
  readonly away?: number;
}

type Act = 'pause' | 'resume';

/** `packs rollout …`: staged deployments. */
export function addRolloutCommands(packs: Command, tools: CliTools): void {
  const rollout = topicOf(packs, 'rollout', 'Manage rollouts.');
  const command = (path: string, summary: string) =>
    commandOf(rollout, path, summary).option(
      '--scope <scope>',
      'Scope: global, or a zone such as zone:lyon.',
      'global',
    );
  command('status', 'Show rollout progress.').action((options: Options) => status(tools, options));
  const acts: readonly [Act, string][] = [
    ['pause', 'Pause the rollout.'],
    ['resume', 'Resume the rollout.'],
  ];
  for (const [act, summary] of acts) {
    command(act, summary).action(async (options: Options) => {
      const { api } = tools.client(options);
      await api.rollouts[act].mutate({ scope: options.scope });
      await status(tools, options);
    });
  }
  command('approve', "Approve another user's push.")
    .argument('<revision>', 'Revision number that you reviewed.', revisionArgument)
    .action(async (revision: number, options: Options) => {
      const { scope } = options;
      await tools.client(options).api.rollouts.approve.mutate({ scope, revision });
      await status(tools, options);
    });
  command('abort', 'Abort the rollout and roll back.')
    .requiredOption('--reason <text>', 'Reason, recorded in the history.')
    .action(async (options: Options & { readonly reason: string }) => {
      const { scope, reason } = options;
      await tools.client(options).api.rollouts.abort.mutate({ scope, reason });
      await status(tools, options);
    });
  withPlan(command('edit', 'Edit the remaining waves and timing.')).action(
    async (options: Options & PlanOptions) => {
      const { scope } = options;
      const { api } = tools.client(options);
      const [last] = await api.rollouts.list.query({ scope });
      const plan = planOf(options, last?.plan);
      if (plan === undefined)
        throw new AppError('INVALID', 'Specify --waves, --hold or --offline-timeout.');
      await api.rollouts.edit.mutate({ scope, plan });
      await status(tools, options);
    },
  );
}

export function withPlan(command: Command): Command {
  return command
    .option('--waves <list>', 'Waves, such as "1, 10%, all" or "zone:lyon, linux & !db, all".')
    .option(
      '--hold <duration>',
      'Time that nodes must stay healthy before the next wave.',
      durationArgument,
    )
    .option('--offline-timeout <duration>', 'Time to wait for offline nodes.', durationArgument)
    .option('--away <duration>', 'Alias of --offline-timeout.', durationArgument);
}

/**
 * Returns no plan if no rollout option was given.
 * @param before supplies the values of omitted options
 */
export function planOf(
  { waves, hold, offlineTimeout, away = offlineTimeout }: PlanOptions,
  before: Partial<RolloutPlan> = {},
): RolloutPlan | undefined {
  if (waves === undefined && hold === undefined && away === undefined) return undefined;
  const { data, error } = rolloutPlan.safeParse({
    ...before,
    ...(waves !== undefined && { waves: waves.split(',') }),
    ...(hold !== undefined && { holdMs: hold }),
    ...(away !== undefined && { awayMs: away }),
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
    last.nodes.map(({ wave, name, state, reason }) => [
      String(wave),
      name,
      NODE_STATE_LABELS[state],
      reason,
    ]),
  );
  for (const { name, rule, text } of last.undoings) out.line(`${name}: ${rule}: ${text}`);
}

function summaryOf({ revision, scope, state, wave, plan, heldMs, ...rest }: RolloutView): string {
  const reached = `${rest.nodes.length} of ${rest.fleet} nodes`;
  const what = `Revision ${revision} of ${scope} is ${ROLLOUT_STATE_LABELS[state]}: ${reached}`;
  if (!isOpen(state) || wave === 0) return `${what}.`;
  const held = `healthy for ${formatDuration(heldMs)} of ${formatDuration(plan.holdMs)}`;
  return `${what}, wave ${wave} (${plan.waves[wave - 1] ?? 'all'}) of ${plan.waves.join(', ')}; ${held}.`;
}
