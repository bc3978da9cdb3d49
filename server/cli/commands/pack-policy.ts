import { type Command, InvalidArgumentError } from 'commander';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { frozenBy, type RolloutPolicy } from '@/common/packs/rollout-policy';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';
import { durationArgument } from '../duration-argument';

type Options = LocationOptions & JsonOption;

interface FreezeOptions extends Options {
  readonly from?: number;
  readonly for: number;
  readonly rule?: string;
  readonly timeZone: string;
}

/** `packs policy …`: change windows and required approvals. */
export function addPolicyCommands(packs: Command, tools: CliTools): void {
  const policy = topicOf(packs, 'policy', 'Manage approvals and change freezes.');
  commandOf(policy, 'show', 'Show the approval policy and change freezes.').action(
    (options: Options) => show(tools, options),
  );
  commandOf(policy, 'approval <on|off>', 'Require a second user to approve each push.').action(
    (wanted: string, options: Options) => {
      if (wanted !== 'on' && wanted !== 'off') {
        throw new AppError('INVALID', `Expected on or off, found ${wanted}.`);
      }
      return change(tools, options, (before) => ({ ...before, needsApproval: wanted === 'on' }));
    },
  );
  commandOf(policy, 'freeze <name>', 'Create a change freeze, during which no wave starts.')
    .requiredOption('--for <duration>', 'Duration.', durationArgument)
    .option('--from <time>', 'Start time, such as 2026-12-24T12:00Z. Default: now.', time)
    .option('--rule <rule>', 'Recurrence rule, such as FREQ=WEEKLY;BYDAY=FR.')
    .option('--time-zone <zone>', 'Time zone of the recurrence.', 'UTC')
    .action((name: string, options: FreezeOptions) =>
      change(tools, options, (before) => frozen(before, name, options, tools.clock.wallMs())),
    );
  commandOf(policy, 'unfreeze <name>', 'Delete a change freeze.').action(
    (name: string, options: Options) =>
      change(tools, options, (before) => {
        const freezes = before.freezes.filter((each) => each.name !== name);
        if (freezes.length < before.freezes.length) return { ...before, freezes };
        const names = before.freezes.map((each) => each.name).join(', ') || 'none';
        throw new AppError('NOT_FOUND', `Change freeze ${name} not found. Available: ${names}.`);
      }),
  );
}

function frozen(
  before: RolloutPolicy,
  name: string,
  { from, for: durationMs, rule, timeZone }: FreezeOptions,
  nowMs: number,
): RolloutPolicy {
  const recurrence = rule === undefined ? null : { rule, timeZone };
  const others = before.freezes.filter((each) => each.name !== name);
  const freeze = { name, startsMs: from ?? nowMs, durationMs, recurrence };
  return { ...before, freezes: [...others, freeze] };
}

async function change(
  tools: CliTools,
  options: Options,
  make: (before: RolloutPolicy) => RolloutPolicy,
): Promise<void> {
  const { rollouts } = tools.client(options).api;
  const before = await rollouts.policy.query();
  await rollouts.setPolicy.mutate({ ...make(before), before });
  await show(tools, options);
}

async function show({ client, clock, out }: CliTools, options: Options): Promise<void> {
  const policy = await client(options).api.rollouts.policy.query();
  if (options.json) return out.json(policy);
  const { needsApproval, freezes } = policy;
  out.line(
    needsApproval ? 'Each push requires approval by a second user.' : 'Pushes require no approval.',
  );
  out.line(`Now: ${frozenBy(policy, clock.wallMs()) ?? 'not frozen'}.`);
  if (freezes.length === 0) return;
  out.table(
    ['freeze', 'start', 'duration', 'recurrence'],
    freezes.map(({ name, startsMs, durationMs, recurrence }) => [
      ...[name, new Date(startsMs).toISOString(), formatDuration(durationMs)],
      recurrence === null ? 'never' : `${recurrence.rule}, ${recurrence.timeZone}`,
    ]),
  );
}

function time(text: string): number {
  const atMs = Date.parse(text);
  if (!Number.isNaN(atMs)) return atMs;
  throw new InvalidArgumentError('Expected a time such as 2026-12-24T12:00Z.');
}
