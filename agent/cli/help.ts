import { version } from '@/agent/platform/version';
import { type CommandOutline, listedBelow, shortSummary } from '@/common/node/cli/command-outline';
import { COMMAND_GROUPS } from './command-groups';
import { wordsForServer } from './forwarded-commands';
import type { Output } from './output';

type HelpOutput = Pick<Output, 'line' | 'paint'>;

/** What the overview lists, in this order. It must fit one screen. */
const MAIN_COMMANDS: readonly string[] = [
  'start',
  'server',
  'login',
  'nodes',
  'monitors',
  'alerts',
  'packs',
  'patch',
  'state',
  'agent',
  'monitoring',
  'collectors',
  'detectors',
  'roles',
  'compliance',
  'generators',
  'gossip',
  'zone',
];

/** Prints the main top-level commands, or all of them. */
export function printOverview(
  out: HelpOutput,
  outlines: readonly CommandOutline[],
  extent: 'main' | 'all',
): void {
  const listed = outlines.filter(({ path, isHidden }) => !isHidden && !path.includes(' '));
  const main = MAIN_COMMANDS.flatMap((name) => listed.filter(({ path }) => path === name));
  const others = listed
    .filter((outline) => !main.includes(outline))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
  out.line(`${out.paint('bold', `opsbro ${version}`)}: monitoring, discovery and compliance.`);
  out.line();
  for (const section of extent === 'all' ? [main, others] : [main]) {
    for (const { path, summary } of section)
      out.line(`  ${out.paint('cyan', path.padEnd(11))} ${shortSummary(summary)}`);
    out.line();
  }
  if (extent === 'main') out.line(`Run "opsbro help --all" for ${others.length} more commands.`);
  out.line('Run "opsbro COMMAND --help" for subcommands, options and examples.');
}

/** Prints the page of a group such as `packs` or `packs parameters`. */
export function printGroup(
  out: HelpOutput,
  outlines: readonly CommandOutline[],
  group: CommandOutline,
): void {
  const commands = listedBelow(outlines, group).filter(({ isGroup }) => !isGroup);
  const width = Math.max(...commands.map((command) => usage(command).length));
  const row = (command: CommandOutline): string =>
    `${out.paint('cyan', usage(command).padEnd(width))}  ${command.summary}`;
  const forwarded = commands.filter(({ path }) => wordsForServer(path.split(' ')) !== undefined);
  const sections = {
    Commands: commands.filter((command) => !forwarded.includes(command)).map(row),
    'Commands for the fleet, through the server': forwarded.map(row),
    Examples: (COMMAND_GROUPS[group.path]?.examples ?? []).map((example) => `opsbro ${example}`),
  };
  out.line(`${out.paint('bold', `opsbro ${group.path}`)}: ${group.summary}`);
  out.line();
  for (const [title, lines] of Object.entries(sections)) {
    if (lines.length === 0) continue;
    out.line(`${title}:`);
    for (const line of lines) out.line(`  ${line}`);
    out.line();
  }
  const onServer = outlines.find(({ path }) => path === `server ${group.path}`);
  if (onServer !== undefined) out.line(`See also "opsbro ${onServer.path}": ${onServer.summary}`);
  out.line('Run "opsbro COMMAND --help" for options. Listings support --json.');
}

function usage(command: CommandOutline): string {
  return [command.path, ...command.arguments].join(' ');
}
