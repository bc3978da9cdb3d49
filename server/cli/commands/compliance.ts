import { confirmedText } from '@/common/compliance/fleet-pause';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { reasonOption, SERVER_OPTIONS } from '../options';

type Options = LocationOptions & JsonOption;

export const COMPLIANCE_COMMANDS = [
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
