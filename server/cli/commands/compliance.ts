import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { requireTime } from '@/common/base/read-time';
import { collectEvidence } from '@/common/compliance/evidence';
import { EVIDENCE_FORMATS, evidenceText } from '@/common/compliance/export/evidence-formats';
import { evidenceReport } from '@/common/compliance/export/evidence-report';
import { confirmedText } from '@/common/compliance/fleet-pause';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { reasonOption, SERVER_OPTIONS, text } from '../options';

type Options = LocationOptions & JsonOption;

export const COMPLIANCE_COMMANDS = [
  defineCommand({
    path: 'compliance export',
    summary: 'Print the result of every rule on every node, with evidence and waivers.',
    options: {
      ...SERVER_OPTIONS,
      format: z
        .enum(EVIDENCE_FORMATS)
        .describe('Default: csv. html is a printable report.')
        .optional(),
      at: text('time', 'A past time, such as "2026-12-31 23:59". Default: now.').optional(),
      timeZone: text('zone', 'Time zone of --at. Default: UTC.').default('UTC'),
      group: text('group', 'Export only the members of this group.').optional(),
    },
    arguments: {},
    async run({ options, client, out }) {
      const { json, format = json ? 'json' : 'csv', at, timeZone, group } = options;
      if (json && format !== 'json')
        throw new AppError('INVALID', `Use either --format ${format} or --json.`);
      const atMs = at === undefined ? undefined : requireTime('--at', at, timeZone);
      const { api } = client(options);
      const evidence = await collectEvidence({ atMs, group }, (query) =>
        api.compliance.evidence.query(query),
      );
      if (format === 'json') return out.json(evidenceReport(evidence));
      out.line(evidenceText(evidence, format).replaceAll('\r\n', '\n').trimEnd());
    },
  }),
  defineCommand({
    path: 'compliance pause',
    summary: 'Pause changes on all nodes. Auditing continues.',
    options: SERVER_OPTIONS,
    arguments: { reason: reasonOption },
    async run({ options, arguments: { reason }, ...tools }) {
      await tools.client(options).api.compliance.pause.mutate({ reason });
      await status(tools, options);
      if (!options.json)
        tools.out.line(
          'Patch runs finish a running installation or reboot, start no other, and return healthy hosts to service.',
        );
    },
  }),
  defineCommand({
    path: 'compliance resume',
    summary: "Resume changes, subject to each node's allowlist.",
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, ...tools }) {
      await tools.client(options).api.compliance.resume.mutate();
      await status(tools, options);
    },
  }),
  defineCommand({
    path: 'compliance status',
    summary: 'Show the pause status and node confirmations.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => status(given, given.options),
  }),
];

async function status({ client, out }: CliTools, options: Options): Promise<void> {
  const view = await client(options).api.compliance.killSwitch.query();
  if (options.json) return out.json(view);
  const { pause, nodes, confirmed, unconfirmed } = view;
  out.line(
    pause === null
      ? 'The fleet is not paused.'
      : `The fleet is paused by ${pause.by} since ${new Date(pause.atMs).toISOString()}: ${pause.reason}`,
  );
  if (pause !== null || confirmed < nodes) out.line(`${confirmedText(view)}.`);
  if (confirmed === nodes) return;
  const more = nodes - confirmed > unconfirmed.length ? ' and others' : '';
  out.line(`Pending: ${unconfirmed.map(({ name }) => name).join(', ')}${more}.`);
  out.line('Check progress with "opsbro server compliance status".');
}
