import type { Command } from 'commander';
import { loadCommands } from '@/agent/cli/command-list';
import { COMMON_OPTIONS, createParser } from '@/agent/cli/parse-command';
import { systemClock } from '@/common/node/system-clock';
import { createCliOutput } from '@/server/cli/cli-output';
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
    ...agent.flatMap((command) => describe(createParser(command), `opsbro ${command.path}`)),
    '## Server commands',
    ...describe(server, 'opsbro server'),
  ];
}

function describe(command: Command, path: string): string[] {
  const rows = [
    ...command.registeredArguments.map((argument) => {
      const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
      return [code(argument.required ? `<${name}>` : `[${name}]`), argument.description];
    }),
    ...command.options
      .filter((option) => !option.hidden && !Object.hasOwn(COMMON_OPTIONS, option.name()))
      .map((option) => [code(option.flags), command.createHelp().optionDescription(option)]),
  ];
  return [
    `### ${path}`,
    prose(command.description()),
    table(['Argument or option', 'Description'], rows),
    ...command.commands.flatMap((child) => describe(child, `${path} ${child.name()}`)),
  ];
}
