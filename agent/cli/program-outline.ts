import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  type CommandOutline,
  findOutline,
  outlineCommand,
  outlineGroup,
} from '@/common/node/cli/command-outline';
import { COMMAND_GROUPS } from './command-groups';
import { loadCommands } from './command-list';
import { wordsForServer } from './forwarded-commands';
import { COMMON_OPTIONS } from './parse-command';
import { LAUNCHER_OUTLINE } from './run-launcher';

/** The server's commands, without the word `server`. Empty if only the agent is installed. */
export function readServerOutline(serverProgram: string | undefined): CommandOutline[] {
  if (serverProgram === undefined) return [];
  return JSON.parse(readFileSync(join(dirname(serverProgram), 'commands.json'), 'utf8'));
}

/**
 * Every command and group that can follow `opsbro`.
 * @param depthMax omits agent commands with more words
 */
export async function outlineProgram(
  server: readonly CommandOutline[],
  depthMax?: number,
): Promise<CommandOutline[]> {
  const commands = (await loadCommands(depthMax)).map((command) =>
    outlineCommand({ ...command, options: { ...command.options, ...COMMON_OPTIONS } }),
  );
  const groups = Object.entries(COMMAND_GROUPS).map(([group, { summary, isHidden = false }]) => ({
    ...outlineGroup(group, summary),
    isHidden,
  }));
  if (server.length === 0) return [...groups, ...commands];
  return [
    LAUNCHER_OUTLINE,
    outlineGroup('server', 'Manage the server: users, tokens, backups.'),
    ...server.map((outline) => ({ ...outline, path: `server ${outline.path}` })),
    ...server.flatMap((outline) => {
      const words = wordsForServer(outline.path.split(' '));
      // `monitors` runs `monitors list`, and so has its options.
      const target = words && findOutline(server, words);
      return target === undefined ? [] : { ...outline, options: target.options };
    }),
    ...groups,
    ...commands.map((command) => withScopeOption(command, server)),
  ];
}

/** `--scope` forwards a pack command to the server's command of the same name. */
function withScopeOption(
  command: CommandOutline,
  server: readonly CommandOutline[],
): CommandOutline {
  if (wordsForServer([...command.path.split(' '), '--scope']) === undefined) return command;
  const options = server.find(({ path }) => path === command.path)?.options ?? [];
  const scope = options.filter(({ flag }) => flag === '--scope');
  return { ...command, options: [...command.options, ...scope] };
}
