import { z } from 'zod';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { readTimeLeniently } from '@/common/base/read-time';
import { localTimeZone, requireTimeZone, timeZoneWarnings } from '@/common/base/time-zone';
import type { ValuesOf } from '@/common/node/cli/command';
import { frozenBy, type RolloutPolicy } from '@/common/packs/rollout-policy';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { duration, SERVER_OPTIONS, text } from '../options';

type Options = LocationOptions & JsonOption;

type FreezeOptions = ValuesOf<typeof FREEZE_OPTIONS>;

const FREEZE_OPTIONS = {
  ...SERVER_OPTIONS,
  for: duration('Duration.'),
  from: text('time', 'Start time, such as 2026-12-24T12:00Z. Default: now.').optional(),
  rule: text('rule', 'Recurrence rule, such as FREQ=WEEKLY;BYDAY=FR.').optional(),
  timeZone: text(
    'zone',
    'Time zone of the start and the recurrence. Default: local for a start with a time, otherwise UTC.',
  ).optional(),
};

export const POLICY_COMMANDS = [
  defineCommand({
    path: 'packs policy show',
    summary: 'Show the approval policy and change freezes.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => show(given, given.options),
  }),
  defineCommand({
    path: 'packs policy approval',
    summary: 'Require a second user to approve each push.',
    options: SERVER_OPTIONS,
    arguments: { setting: z.string().describe('on or off.') },
    async run({ options, arguments: { setting: wanted }, ...tools }) {
      if (wanted !== 'on' && wanted !== 'off') {
        throw new AppError('INVALID', `Expected on or off, found ${wanted}.`);
      }
      await change(tools, options, (before) => ({ ...before, needsApproval: wanted === 'on' }));
    },
  }),
  defineCommand({
    path: 'packs policy freeze',
    summary: 'Create a change freeze, during which no wave starts.',
    options: FREEZE_OPTIONS,
    arguments: { name: z.string().describe('Name of the change freeze.') },
    async run({ options, arguments: { name }, ...tools }) {
      const { startsMs, warnings } = freezeStart(options, tools.clock.wallMs());
      for (const warning of warnings) tools.out.error(`Warning: ${warning}`);
      await change(tools, options, (before) => frozen(before, name, options, startsMs));
    },
  }),
  defineCommand({
    path: 'packs policy unfreeze',
    summary: 'Delete a change freeze.',
    options: SERVER_OPTIONS,
    arguments: { name: z.string().describe('Name of the change freeze.') },
    async run({ options, arguments: { name }, ...tools }) {
      await change(tools, options, (before) => {
        const freezes = before.freezes.filter((each) => each.name !== name);
        if (freezes.length < before.freezes.length) return { ...before, freezes };
        const names = before.freezes.map((each) => each.name).join(', ') || 'none';
        throw new AppError('NOT_FOUND', `Change freeze ${name} not found. Available: ${names}.`);
      });
    },
  }),
];

/** @throws {AppError} INVALID for an unknown zone or an impossible time */
function freezeStart(
  { from, rule, timeZone }: FreezeOptions,
  nowMs: number,
): { startsMs: number; warnings: string[] } {
  if (timeZone !== undefined) requireTimeZone(timeZone);
  // The warnings of a recurrence are printed with the policy.
  const warnings = rule === undefined ? timeZoneWarnings(timeZone) : [];
  if (from === undefined) return { startsMs: nowMs, warnings };
  const defaultZone = from.includes(':') ? localTimeZone() : 'UTC';
  const { atMs, problem, warning } = readTimeLeniently(from, timeZone ?? defaultZone);
  if (problem !== undefined) throw new AppError('INVALID', `--from: ${problem}.`);
  if (warning !== undefined) warnings.push(`--from: ${warning}.`);
  const formerMs = Date.parse(from);
  if (Number.isFinite(formerMs) && formerMs !== atMs) {
    const [current, former] = [atMs, formerMs].map((ms) => new Date(ms).toISOString());
    warnings.push(
      `--from is read in ${timeZone ?? defaultZone}, as ${current}. For the start that OpsBro 0.2.0 used, write --from ${former}.`,
    );
  }
  return { startsMs: atMs, warnings };
}

function frozen(
  before: RolloutPolicy,
  name: string,
  { for: durationMs, rule, timeZone }: FreezeOptions,
  startsMs: number,
): RolloutPolicy {
  const recurrence = rule === undefined ? null : { rule, timeZone: timeZone ?? 'UTC' };
  const others = before.freezes.filter((each) => each.name !== name);
  const freeze = { name, startsMs, durationMs, recurrence };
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
  for (const { name, recurrence } of freezes)
    for (const warning of recurrenceWarnings(recurrence)) out.error(`Warning: ${name}: ${warning}`);
}
