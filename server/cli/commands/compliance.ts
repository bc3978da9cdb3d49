import type { Command } from 'commander';
import { confirmedText } from '@/common/domain/fleet-pause';
import type { PlaceOptions } from '../cli-places';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';

type Options = PlaceOptions & JsonOption;

/** `compliance …`: the kill switch of the fleet. */
export function addComplianceCommands(program: Command, tools: CliTools): void {
  const topic = topicOf(program, 'compliance', 'Stop and resume changes by rules on all nodes.');
  commandOf(topic, 'pause', 'Let no rule change any node from now on; they go on looking.')
    .argument('<reason>', 'Why, for whoever wonders later.')
    .action(async (reason: string, options: Options) => {
      await tools.client(options).api.compliance.pause.mutate({ reason });
      await status(tools, options);
    });
  commandOf(topic, 'resume', 'Let rules change nodes again where their owners allow it.').action(
    async (options: Options) => {
      await tools.client(options).api.compliance.resume.mutate();
      await status(tools, options);
    },
  );
  commandOf(topic, 'status', 'Say whether the fleet is paused, and who has confirmed it.').action(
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
  out.line(`Not yet: ${unconfirmed.map(({ name }) => name).join(', ')}${more}.`);
  out.line('Look again with "opsbro server compliance status".');
}
