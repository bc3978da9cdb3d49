import type { Command } from 'commander';
import { confirmedText } from '@/common/compliance/fleet-pause';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';

type Options = LocationOptions & JsonOption;

/** `compliance …`: the kill switch of the fleet. */
export function addComplianceCommands(program: Command, tools: CliTools): void {
  const topic = topicOf(program, 'compliance', 'Pause or resume changes on all nodes.');
  commandOf(topic, 'pause', 'Pause changes on all nodes. Auditing continues.')
    .argument('<reason>', 'Reason, recorded in the history.')
    .action(async (reason: string, options: Options) => {
      await tools.client(options).api.compliance.pause.mutate({ reason });
      await status(tools, options);
    });
  commandOf(topic, 'resume', "Resume changes, subject to each node's allowlist.").action(
    async (options: Options) => {
      await tools.client(options).api.compliance.resume.mutate();
      await status(tools, options);
    },
  );
  commandOf(topic, 'status', 'Show the pause status and node confirmations.').action(
    (options: Options) => status(tools, options),
  );
}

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
