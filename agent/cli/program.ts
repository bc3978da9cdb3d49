import { ConfigError, EXIT_CONFIG } from '@/agent/config/config-error';
import { isContainerAgent } from '@/agent/platform/container';
import { readEnvironment } from '@/agent/platform/env';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import { AppError, messageOf } from '@/common/base/errors';
import type { CommandOutline } from '@/common/node/cli/command-outline';
import { isWindows } from '@/common/node/is-windows';
import { COMMANDS } from './command-list';
import type { Command } from './define-command';
import { wordsForServer } from './forwarded-commands';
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
    if (typeof WebAssembly === 'undefined') await replaceFetch();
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

async function replaceFetch(): Promise<void> {
  const { basicFetch } = await import('@/agent/platform/basic-fetch');
  Object.assign(globalThis, { fetch: basicFetch });
}

function exitCodeOf(error: unknown): number {
  if (error instanceof ConfigError) return EXIT_CONFIG;
  return error instanceof UsageError ? EXIT_MISUSE : EXIT_FAILED;
}

type Surroundings = ProgramPaths & {
  readonly environment: ReturnType<typeof readEnvironment>;
  readonly out: Output;
};

async function dispatch(words: readonly string[], around: Surroundings): Promise<number> {
  const [first = ''] = words;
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
    return help(around, words.slice(1));
  if (first === '--version' || first === '-V') return dispatch(['version'], around);
  const path = [4, 3, 2, 1]
    .map((count) => words.slice(0, count).join(' '))
    .find((candidate) => Object.hasOwn(COMMANDS, candidate));
  const command = (await COMMANDS[path ?? '']?.())?.default;
  if (command !== undefined)
    return runCommand(command, words.slice(command.path.split(' ').length), around);
  if (isTopic(beforeOptions(words).join(' '))) return help(around, words);
  const { unknownCommand } = await import('./unknown-command');
  throw new UsageError(unknownCommand(words, await loadOutlines(around)));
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
    commands: () => loadOutlines(around),
    async agent() {
      const { findAgent } = await import('./find-agent');
      return findAgent({ ...around, data });
    },
  });
  return code ?? 0;
}

/** Prints the help of the command or group that the words name, or else the overview. */
async function help(around: Surroundings, words: readonly string[]): Promise<number> {
  const { findOutline } = await import('@/common/node/cli/command-outline');
  const { printGroup, printOverview } = await import('./help');
  const outlines = await loadOutlines(around, beforeOptions(words).length === 0 ? 1 : undefined);
  const found = findOutline(outlines, words) ?? findOutline(outlines, ['server', ...words]);
  if (found === undefined || (found.path === 'server' && words[0] !== 'server'))
    printOverview(around.out, outlines, words.includes('--all') ? 'all' : 'main');
  else if (isTopic(found.path)) printGroup(around.out, outlines, found);
  else return dispatch([...found.path.split(' '), '--help'], around);
  return 0;
}

async function loadOutlines(
  { serverProgram }: ProgramPaths,
  depthMax?: number,
): Promise<CommandOutline[]> {
  const { outlineProgram, readServerOutline } = await import('./program-outline');
  return outlineProgram(readServerOutline(serverProgram), depthMax);
}

function beforeOptions(words: readonly string[]): readonly string[] {
  const end = words.findIndex((word) => word.startsWith('-'));
  return end === -1 ? words : words.slice(0, end);
}

function isTopic(word: string): boolean {
  return Object.keys(COMMANDS).some((path) => path.startsWith(`${word} `));
}

function isSentence(error: unknown): boolean {
  return error instanceof UsageError || error instanceof ConfigError;
}

/** Unexpected errors include their stack trace. */
function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
