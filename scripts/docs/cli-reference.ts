import type { Command } from 'commander';
import { loadCommands } from '@/agent/cli/command-list';
import { COMMON_OPTIONS, createParser } from '@/agent/cli/parse-command';
import type { CommandSyntax } from '@/common/node/cli/command';
import { systemClock } from '@/common/node/system-clock';
import { createCliOutput } from '@/server/cli/cli-output';
import { COMMANDS } from '@/server/cli/command-list';
import { createProgram } from '@/server/cli/program';
import { code, prose, table } from './markdown';

/** Describes the parsers that the agent and server commands run with. */
export async function cliReference(): Promise<string[]> {
  const agent = (await loadCommands()).sort((a, b) => (a.path < b.path ? -1 : 1));
  const server = createProgram({
    out: createCliOutput(),
    environment: { data: undefined, databaseUrl: undefined, user: '' },
    projectDirectory: process.cwd(),
    clock: systemClock,
  });
  return [
    '## Agent commands',
    ...agent
      .filter(({ isHidden }) => !isHidden)
      .flatMap((command) => describe(createParser(command), `opsbro ${command.path}`)),
    '## Server commands',
    ...describe(server, 'opsbro server'),
    '## Aliases',
    'These names work, but help and completion do not list them.',
    table(
      ['Alias', 'Command'],
      [...aliasRows(agent, 'opsbro'), ...aliasRows(COMMANDS, 'opsbro server')],
    ),
  ];
}

function aliasRows(commands: readonly CommandSyntax[], program: string): string[][] {
  return commands
    .filter(({ aliasFor }) => aliasFor !== undefined)
    .map(({ path, aliasFor }) => [code(`${program} ${path}`), code(`${program} ${aliasFor}`)]);
}

function describe(command: Command, path: string): string[] {
  const visible = command.createHelp().visibleCommands(command);
  const rows = [
    ...command.registeredArguments.map((argument) => {
      const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
      return [code(argument.required ? `<${name}>` : `[${name}]`), argument.description];
    }),
    ...command.options
      .filter((option) => option.name() !== 'remote')
      .filter((option) => !option.hidden && !Object.hasOwn(COMMON_OPTIONS, option.name()))
      .map((option) => [code(option.flags), command.createHelp().optionDescription(option)]),
  ];
  return [
    `### ${path}`,
    prose(command.description()),
    table(['Argument or option', 'Description'], rows),
    ...command.commands
      .filter((child) => visible.includes(child))
      .flatMap((child) => describe(child, `${path} ${child.name()}`)),
  ];
}
