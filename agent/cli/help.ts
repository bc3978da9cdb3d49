import { version } from '@/agent/platform/version';
import { describeOption } from '@/common/node/cli/option-form';
import { COMMAND_GROUPS } from './command-groups';
import { COMMANDS, loadCommands } from './command-list';
import type { Command } from './define-command';
import type { Output } from './output';

type HelpOutput = Pick<Output, 'line' | 'paint'>;

const WORDS_WIDTH = 28;

/**
 * Prints the page of a command group, or the overview for any other topic.
 * @param topic such as `packs`, or `packs parameters`
 * @param hasServer whether the server commands are installed
 */
export async function printHelp(out: HelpOutput, topic: string, hasServer: boolean): Promise<void> {
  const group = Object.entries(COMMAND_GROUPS).find(([name]) => name === topic.split(' ')[0])?.[1];
  if (group === undefined) return printOverview(out, hasServer);
  out.line(`${out.paint('bold', `opsbro ${topic}`)}: ${group.summary}`);
  out.line();
  for (const command of await loadCommands()) {
    if (command.path.startsWith(`${topic} `)) out.line(`  ${describe(command, out)}`);
  }
  if (hasServer && topic === 'patch')
    out.line(`  ${row(out, 'patch run …', 'Patch the fleet. See "opsbro server patch --help".')}`);
  if (hasServer && topic === 'packs') {
    out.line(`  ${row(out, 'packs push …', 'Deploy packs. See "opsbro server packs --help".')}`);
  }
  if (!topic.includes(' ')) {
    out.line();
    out.line('Examples:');
    for (const example of group.examples) out.line(`  opsbro ${example}`);
  }
  out.line();
  out.line('Run "opsbro COMMAND --help" for options. Listings support --json.');
}

function printOverview(out: HelpOutput, hasServer: boolean): void {
  const entry = (name: string, summary: string) =>
    out.line(`  ${out.paint('cyan', name.padEnd(12))} ${summary}`);
  out.line(`${out.paint('bold', `opsbro ${version}`)}: monitoring, discovery and compliance.`);
  out.line();
  if (hasServer) {
    entry('start', 'Run the server, the dashboard and a local agent.');
    entry('server', 'Manage the server: users, tokens, backups.');
  }
  const groups = Object.entries(COMMAND_GROUPS);
  for (const [name, { summary, isMinor }] of groups) if (!isMinor) entry(name, summary);
  out.line();
  const others = [
    ...groups.filter(([, { isMinor }]) => isMinor).map(([name]) => name),
    ...Object.keys(COMMANDS).filter((path) => !path.includes(' ')),
  ];
  const lines = `Other: ${others.sort().join(', ')}`.match(/\S.{0,71}(?= |$)/g) ?? [];
  for (const [at, line] of lines.entries()) out.line(at === 0 ? line : `       ${line}`);
  out.line('Run "opsbro COMMAND --help" for subcommands, options and examples.');
}

function describe({ path, arguments: given, summary }: Command, out: HelpOutput): string {
  const names = Object.entries(given).map(([name, schema]) =>
    describeOption(schema).isOptional ? `[${name.toUpperCase()}]` : name.toUpperCase(),
  );
  return row(out, [path, ...names].join(' '), summary);
}

function row(out: HelpOutput, words: string, summary: string): string {
  return `${out.paint('cyan', words.padEnd(WORDS_WIDTH))} ${summary}`;
}
