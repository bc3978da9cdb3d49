import { ConfigError, EXIT_CONFIG } from '@/agent/config/config-error';
import { isContainerAgent } from '@/agent/platform/container';
import { readEnvironment } from '@/agent/platform/env';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import { AppError, messageOf } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';
import { isWindows } from '@/common/node/is-windows';
import { COMMANDS, loadCommands } from './command-list';
import type { Command } from './define-command';
import { withCurrentSpelling } from './original-spelling';
import { createOutput, type Output, type OutputStreams } from './output';
import { UsageError } from './usage-error';

export interface ProgramPaths {
  readonly currentDirectory: string;
  /** The directory of built-in packs. */
  readonly packsDirectory: string;
  /** The program that handles `opsbro server`; `undefined` if no server is installed. */
  readonly serverProgram?: string | undefined;
}

const EXIT_FAILED = 1;
const EXIT_MISUSE = 2;

/**
 * Finds and runs the command, and prints any error as one sentence.
 * @param words the command line without the program
 * @returns the exit code: 0 success, 1 failure, 2 usage error, 78 configuration error
 */
export async function runProgram(
  words: readonly string[],
  places: ProgramPaths,
  streams: OutputStreams = process,
): Promise<number> {
  const environment = readEnvironment();
  // Words after -- belong to another program.
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const isNoColor = (word: string, at: number) => word === '--no-color' && at < end;
  const noColor = environment.noColor || words.some(isNoColor);
  const out = createOutput(streams, { noColor });
  const isDebug = words[0] === '-D' || words[0] === '--debug';
  const own = words.filter((word, at) => !isNoColor(word, at)).slice(isDebug ? 1 : 0);
  try {
    const debug = isDebug ? { LOG_LEVEL: 'debug' } : {};
    return await dispatch(withCurrentSpelling(own), {
      ...places,
      environment: { ...environment, opsbro: { ...environment.opsbro, ...debug } },
      out,
    });
  } catch (error) {
    const isExpected = AppError.is(error) || isSentence(error);
    out.error(isExpected && !isDebug ? messageOf(error) : stackOf(error));
    return exitCodeOf(error);
  }
}

function exitCodeOf(error: unknown): number {
  if (error instanceof ConfigError) return EXIT_CONFIG;
  return error instanceof UsageError ? EXIT_MISUSE : EXIT_FAILED;
}

type Surroundings = ProgramPaths & {
  readonly environment: ReturnType<typeof readEnvironment>;
  readonly out: Output;
};

/** Pack commands that act on the server, as does any command with `--scope`. */
const SERVER_PACKS = [
  'push',
  'preview',
  'pull',
  'history',
  'nodes',
  'policy',
  'record',
  'rollback',
  'rollout',
  'secrets',
];

/** Patch commands that act on the fleet. */
const SERVER_PATCH = ['pending', 'run', 'runs', 'show', 'cancel', 'resume', 'retry', 'release'];

/** The arguments for the server program; undefined for agent commands. */
function wordsForServer([first = '', ...rest]: readonly string[]): readonly string[] | undefined {
  if (first === 'server') return rest;
  if (first === 'patch' && SERVER_PATCH.includes(rest[0] ?? '')) return [first, ...rest];
  const isScoped = rest.some((word) => word === '--scope' || word.startsWith('--scope='));
  const isForServer = SERVER_PACKS.includes(rest[0] ?? '') || isScoped;
  return first === 'packs' && isForServer ? [first, ...rest] : undefined;
}

async function dispatch(words: readonly string[], around: Surroundings): Promise<number> {
  const [first = '', second = ''] = words;
  const forServer = wordsForServer(words);
  if (forServer !== undefined) {
    const { runServerCommand } = await import('./run-server-command');
    return runServerCommand(around.serverProgram, forServer);
  }
  if (first === 'start') {
    const { runLauncher } = await import('./run-launcher');
    return runLauncher(around.serverProgram, words.slice(1));
  }
  if (first === '' || first === 'help' || first === '--help' || first === '-h')
    return help(around, second);
  if (first === '--version' || first === '-V') return dispatch(['version'], around);
  const path = [4, 3, 2, 1]
    .map((count) => words.slice(0, count).join(' '))
    .find((candidate) => Object.hasOwn(COMMANDS, candidate));
  if (path === undefined) {
    const end = words.findIndex((word) => word.startsWith('-'));
    const topic = words.slice(0, end === -1 ? words.length : end).join(' ');
    if (isTopic(topic)) return help(around, topic);
    throw new UsageError(unknownCommand(first, second));
  }
  const command = (await COMMANDS[path]?.())?.default;
  if (command === undefined) throw new UsageError(unknownCommand(first, second));
  return runCommand(command, words.slice(path.split(' ').length), around);
}

async function runCommand(
  command: Command,
  words: readonly string[],
  around: Surroundings,
): Promise<number> {
  const { parseCommand } = await import('./parse-command');
  const parsed = parseCommand(command, words);
  if (typeof parsed === 'string') {
    around.out.line(parsed.trimEnd());
    return 0;
  }
  if (isContainerAgent) {
    const refusal = (await import('./container-refusal')).containerRefusal(command.path, parsed);
    if (refusal !== undefined) throw new AppError('FORBIDDEN', refusal);
  }
  const { data } = parsed.options;
  if (isWindows && ['agent start', 'agent join'].includes(command.path)) {
    const { protectDirectories } = await import('@/agent/platform/windows/protect-directories');
    protectDirectories(data ?? around.environment.opsbro.DATA ?? SYSTEM_DATA_DIRECTORY);
  }
  const code = await command.run({
    ...around,
    ...parsed,
    agentData: data,
    commands: loadCommands,
    async agent() {
      const { findAgent } = await import('./find-agent');
      return findAgent({ ...around, data });
    },
  });
  return code ?? 0;
}

async function help(around: Surroundings, topic: string): Promise<number> {
  if (topic === 'server') return dispatch(['server'], around);
  if (topic === 'start') return dispatch(['start', '--help'], around);
  const { out, serverProgram } = around;
  const { printHelp } = await import('./help');
  await printHelp(out, topic, serverProgram !== undefined);
  return 0;
}

function isTopic(word: string): boolean {
  return Object.keys(COMMANDS).some((path) => path.startsWith(`${word} `));
}

function unknownCommand(first: string, second: string): string {
  const paths = Object.keys(COMMANDS);
  const wanted = second === '' || second.startsWith('-') ? first : `${first} ${second}`;
  const near = nearest(wanted, paths) ?? nearest(first, new Set([...paths.map(topicOf), 'server']));
  const suggestion = near === undefined ? '' : ` Did you mean "opsbro ${near}"?`;
  return `Unknown command "${wanted}".${suggestion} See "opsbro --help".`;
}

function topicOf(path: string): string {
  return path.split(' ')[0] ?? path;
}

function isSentence(error: unknown): boolean {
  return error instanceof UsageError || error instanceof ConfigError;
}

/** Unexpected errors include their stack trace. */
function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
