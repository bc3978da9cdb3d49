import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { AppError } from '@/common/base/errors';
import { timeZoneWarnings } from '@/common/base/time-zone';
import { shownCounts } from '@/common/patching/patch-gaps';
import { isActive, outlookOf } from '@/common/patching/patch-halt';
import {
  changeText,
  countsText,
  hostNamesText,
  hostsText,
  type PatchHost,
  type PatchPlan,
  type PatchRunRow,
  type PatchRunView,
  pendingNote,
  pendingText,
  planText,
  runTitle,
  updatesText,
  waveText,
  windowText,
} from '@/common/patching/patch-run';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, type Command, defineCommand, type JsonOption } from '../define-command';
import { flag, SERVER_OPTIONS } from '../options';
import { PLAN_OPTIONS, planOf } from './patch-plan';

type Options = LocationOptions & JsonOption;

const POLL_MS = 2_000;

const run = z
  .string()
  .regex(/^[1-9]\d{0,8}$/, 'expected a number from "opsbro patch runs"')
  .transform(Number)
  .describe('Number of the run or schedule.');
const node = z.string().describe('Node name or ID.');
const targets = z.string().describe('Group expression. Also accepts *, node::NAME and role::ROLE.');
const wait = flag(
  'Wait until the run ends and no host is active. Exits 1 if it stops or is incomplete.',
);
const allowIncomplete = flag(
  'With --wait: exit 0 if every host finished its turn, even if updates, restarts or reboots remain.',
);

export const PATCH_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'patch pending',
    summary: 'List the pending updates of each node.',
    options: SERVER_OPTIONS,
    arguments: { targets: targets.default('*') },
    async run({ options, arguments: input, client, out }) {
      const nodes = await client(options).api.patches.pending.query(input);
      if (options.json) return out.json(nodes);
      out.table(
        ['node', 'updates', 'security', 'reboot', 'agent', 'note'],
        nodes.map((one) => [
          ...[one.name, pendingText(one, 'pending'), pendingText(one, 'security')],
          ...[one.needsReboot ? 'required' : '', one.agentVersion, pendingNote(one)],
        ]),
      );
    },
  }),
  defineCommand({
    path: 'patch run',
    summary: 'Start or schedule a patch run or an agent upgrade.',
    options: {
      ...SERVER_OPTIONS,
      ...PLAN_OPTIONS,
      dryRun: flag('Only show the preview.'),
      wait,
      allowIncomplete,
    },
    arguments: {
      targets,
      packages: z.array(z.string()).default([]).describe('Packages to update.'),
    },
    async run({ options, arguments: given, ...tools }) {
      const { out, client, clock } = tools;
      const { patches } = client(options).api;
      const plan = planOf({ ...options, ...given }, clock.wallMs());
      warnOfStartZone(tools, plan, options.timeZone);
      const preview = await patches.preview.query(plan);
      if (options.json && options.dryRun) return out.json(preview);
      if (!options.json) {
        out.table(
          ['wave', 'host', 'roles', 'packages'],
          preview.hosts.map(({ wave, name, roles, packages, note }) => [
            ...[waveText(wave), name, roles.join(', ')],
            [packages.join(', '), note].filter(Boolean).join('. '),
          ]),
        );
        if (preview.nextMs !== null)
          out.line(`First window: ${new Date(preview.nextMs).toISOString()}.`);
        for (const warning of preview.warnings) out.line(warning);
        for (const role of preview.singleRoles) out.line(`Role ${role} has only one member.`);
      }
      if (options.dryRun) return;
      const { id } = await patches.start.mutate(plan);
      if (options.json || options.wait || plan.window !== null) return show(tools, options, id);
      out.line(`Started patch run ${id}. Follow it with "opsbro patch show ${id} --wait".`);
    },
  }),
  defineCommand({
    path: 'patch runs',
    summary: 'List patch runs and schedules.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, client, out }) {
      const runs = await client(options).api.patches.list.query();
      if (options.json) return out.json(runs);
      if (runs.length === 0) return out.line('No patch runs.');
      out.table(
        ['run', 'status', 'updates', 'targets', 'hosts', 'start', 'names'],
        runs.map(({ id, plan, counts, nextMs, createdMs, ...status }) => [
          ...[
            String(id),
            stateText(status),
            updatesText(plan.updates),
            plan.targets,
            hostsText({ ...status, counts }),
          ],
          new Date(nextMs ?? createdMs).toISOString(),
          hostNamesText({ ...status, counts }),
        ]),
      );
      for (const { id, warnings = [] } of runs)
        for (const warning of warnings) out.error(`Warning: ${id}: ${warning}`);
    },
  }),
  defineCommand({
    path: 'patch show',
    summary: "Show a patch run, or one host's packages and output.",
    options: { ...SERVER_OPTIONS, wait, allowIncomplete },
    arguments: { run, node: node.optional() },
    async run({ options, arguments: { run: id, node: name }, ...tools }) {
      if (name === undefined) return show(tools, options, id);
      const host = await tools.client(options).api.patches.host.query({ id, node: name });
      if (options.json) return tools.out.json(host);
      const lines = [
        `${host.name}: ${hostStateText(host)}. ${host.reason}`,
        ...host.packages.map(changeText),
      ];
      tools.out.line([...lines, '', host.output].join('\n').trim());
    },
  }),
  ...(
    [
      [
        'cancel',
        'Cancel a patch run or schedule. No installation, restart or reboot starts afterwards.',
      ],
      ['resume', 'Resume a stopped patch run.'],
    ] as const
  ).map(([action, summary]) =>
    defineCommand({
      path: `patch ${action}`,
      summary,
      options: SERVER_OPTIONS,
      arguments: { run },
      async run({ options, arguments: { run: id }, ...tools }) {
        await tools.client(options).api.patches[action].mutate({ id });
        await show(tools, options, id);
      },
    }),
  ),
  ...(
    [
      ['retry', "Repeat a failed host's turn and continue the run."],
      ['release', 'Return a failed host to service without health checks.'],
    ] as const
  ).map(([action, summary]) =>
    defineCommand({
      path: `patch ${action}`,
      summary,
      options: SERVER_OPTIONS,
      arguments: { run, node },
      async run({ options, arguments: { run: id, node: name }, ...tools }) {
        await tools.client(options).api.patches[action].mutate({ id, node: name });
        await show(tools, options, id);
      },
    }),
  ),
];

async function show(
  { client, out, clock }: CliTools,
  options: Options & { wait?: boolean; allowIncomplete?: boolean },
  id: number,
) {
  const { patches } = client(options).api;
  const isMoving = (run: PatchRunView) =>
    run.state === 'running' || run.hosts.some((host) => isActive(run, host, clock.wallMs()));
  let view = await patches.get.query({ id });
  while (options.wait && isMoving(view)) {
    out.step(view.isPaused ? 'paused' : countsText(shownCounts(view.hosts)));
    await sleep(POLL_MS);
    view = await patches.get.query({ id });
  }
  out.done();
  if (options.json) out.json(view);
  else print(view, out);
  if (options.wait) requireComplete(view, options.allowIncomplete === true);
}

/** @throws {AppError} CONFLICT */
function requireComplete(view: PatchRunView, allowsGaps: boolean): void {
  const isWhole = view.hosts.every(({ state }) => state === 'updated' || state === 'current');
  if (isWhole && !view.isIncomplete && view.reason === '') return;
  const hasOnlyGaps = isWhole && view.state === 'done' && view.isIncomplete;
  if (hasOnlyGaps && allowsGaps) return;
  const outcome = view.state === 'cancelled' ? 'cancelled' : 'incomplete';
  const hint = hasOnlyGaps ? ' To exit with 0 in this case, add --allow-incomplete.' : '';
  throw new AppError('CONFLICT', `Patch run ${view.id} is ${outcome}.${hint}`);
}

/** Servers of version 0.2.0 send only `state`. */
function hostStateText(host: Pick<PatchHost, 'state' | 'shownState'>): string {
  return host.shownState ?? host.state;
}

function stateText({
  state,
  isIncomplete,
  isPaused,
}: Pick<PatchRunRow, 'state' | 'isIncomplete' | 'isPaused'>): string {
  if (isPaused) return 'paused';
  return state === 'done' && isIncomplete ? 'done, incomplete' : state;
}

function print(view: PatchRunView, out: CliTools['out']): void {
  const { state, reason, plan, nextMs, hosts } = view;
  out.line(`${runTitle(view)}: ${stateText(view)}. ${planText(plan)}`);
  if (reason !== '') out.line(reason);
  if (state === 'cancelled')
    for (const text of hosts.flatMap((host) => outlookOf(host) ?? [])) out.line(text);
  if (nextMs !== null && plan.window !== null)
    out.line(`Next window: ${new Date(nextMs).toISOString()}, ${windowText(plan.window)}.`);
  for (const warning of [...recurrenceWarnings(plan.window?.recurrence), ...(view.warnings ?? [])])
    out.error(`Warning: ${warning}`);
  if (hosts.length === 0) return;
  out.table(
    ['wave', 'host', 'status', 'detail'],
    hosts.map((host) => [waveText(host.wave), host.name, hostStateText(host), host.reason]),
  );
}

/** The server sees only the zone of a recurrence. */
function warnOfStartZone({ out }: CliTools, { window }: PatchPlan, timeZone: string): void {
  if (window?.recurrence !== null) return;
  for (const warning of timeZoneWarnings(timeZone)) out.error(`Warning: ${warning}`);
}
