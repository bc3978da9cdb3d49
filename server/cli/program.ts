import { Command, CommanderError } from 'commander';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { declareSyntax, readValues, usageSentence } from '@/common/node/cli/command-parser';
import { consoleActor } from '@/server/api/console/console-actor';
import { consoleFailure, createConsoleClient } from '@/server/api/console/console-client';
import { chooseServer, HOST_COMMANDS } from './choose-server';
import { createCliLocations } from './cli-locations';
import type { CliOutput } from './cli-output';
import { COMMANDS, TOPICS } from './command-list';
import type { CliTools } from './define-command';
import type { CliEnvironment } from './env';
import { ExitError } from './exit-error';
import { createRemoteClient } from './remote-client';

export interface ServerProgramDeps {
  readonly out: CliOutput;
  readonly environment: CliEnvironment;
  /** The installation directory, which contains `prisma/`. */
  readonly projectDirectory: string;
  readonly clock: Clock;
}

const EXAMPLES = `
Examples:
  opsbro server status
  opsbro server join-token create --uses 10 --group web
  opsbro server packs push ./packs --reason "Raise the disk threshold"`;

const EXIT_FAILED = 1;
const EXIT_MISUSE = 2;
const EXIT_CONFIGURATION = 78;

/**
 * Runs an `opsbro server …` command and prints any error.
 * @param words the arguments after `opsbro server`
 * @returns the exit code: 0 success, 1 failure, 2 usage error, 78 configuration error, or that of an
 *   `ExitError`
 */
export async function runServerProgram(
  words: readonly string[],
  deps: ServerProgramDeps,
): Promise<number> {
  const { out } = deps;
  const program = createProgram(deps);
  try {
    await program.parseAsync(words.length === 0 ? ['--help'] : [...words], {
      from: 'user',
    });
    return 0;
  } catch (thrown) {
    if (thrown instanceof CommanderError) return misuse(thrown, out, pathOf(program, words));
    const error = consoleFailure(thrown);
    out.error(AppError.is(error) ? messageOf(error) : stackOf(error));
    if (thrown instanceof ExitError) return thrown.exitCode;
    return isConfiguration(error) ? EXIT_CONFIGURATION : EXIT_FAILED;
  }
}

export function createProgram({
  out,
  environment,
  projectDirectory,
  clock,
}: ServerProgramDeps): Command {
  const places = createCliLocations(environment, projectDirectory);
  const consoleClient: CliTools['consoleClient'] = (options) =>
    createConsoleClient(places.serverDirectory(options), environment.user);
  const tools: CliTools = {
    out,
    places,
    projectDirectory,
    clock,
    actor: consoleActor(environment.user),
    client: consoleClient,
    consoleClient,
  };
  const program = new Command('opsbro server')
    .description('Manage the server on this host, or a remote one after "opsbro login".')
    .addHelpText('after', EXAMPLES)
    .exitOverride()
    .configureOutput({
      outputError: () => undefined,
      // The help of a command group invoked without a subcommand.
      writeErr: (text) => out.line(text.trimEnd()),
      writeOut: (text) => out.line(text.trimEnd()),
    });
  for (const command of COMMANDS) {
    const parser = declareSyntax(parserAt(program, command.path.split(' ')), command);
    if (HOST_COMMANDS.has(command.path))
      parser.addHelpText('after', '\nThis command runs only on the server host.');
    parser.action(async () => {
      const values = readValues(command, parser.opts(), parser.args);
      const credentials = await chooseServer(command.path, values.options, environment, tools);
      if (credentials === undefined) return command.run({ ...tools, ...values });
      const client = createRemoteClient(credentials, clock, out);
      return command.run({ ...tools, ...values, remoteUrl: credentials.url, client: () => client });
    });
  }
  return program;
}

/** Finds or creates the parser of a command path and of its groups. */
function parserAt(program: Command, path: readonly string[]): Command {
  const name = path.at(-1);
  if (name === undefined) return program;
  const parent = parserAt(program, path.slice(0, -1));
  const known = parent.commands.find((child) => child.name() === name);
  const hidden = COMMANDS.some((command) => command.isHidden && command.path === path.join(' '));
  return known ?? parent.command(name, { hidden }).description(TOPICS[path.join(' ')] ?? '');
}

/** The longest command path that the arguments match, such as `opsbro server users list`. */
function pathOf(program: Command, words: readonly string[]): string {
  let command = program;
  for (const word of words) {
    const inner = command.commands.find((candidate) => candidate.name() === word);
    if (inner === undefined) break;
    command = inner;
  }
  const names = [];
  for (let at: Command | null = command; at !== null; at = at.parent) names.unshift(at.name());
  return names.join(' ');
}

function misuse({ code, message }: CommanderError, out: CliOutput, path: string): number {
  if (/^commander\.(helpDisplayed|version)$/.test(code)) return 0;
  if (code === 'commander.help') return EXIT_MISUSE;
  out.error(`${usageSentence(message)} See "${path} --help".`);
  return EXIT_MISUSE;
}

/** Whether it is a configuration error, such as an invalid connection string. */
function isConfiguration(error: unknown): boolean {
  return AppError.is(error) && error.code === 'INVALID' && error.message.startsWith('DATABASE_URL');
}

/** Unexpected errors include their stack trace. */
function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
