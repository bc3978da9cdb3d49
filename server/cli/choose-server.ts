import { accessSync, constants, existsSync } from 'node:fs';
import { AppError } from '@/common/base/errors';
import {
  type Credentials,
  findCredentials,
  HOW_TO_CONNECT,
} from '@/common/node/remote/credentials';
import { parseToken } from '@/server/access/tokens/token-format';
import type { CliTools } from './define-command';
import { holdsNothing } from './empty-directories';
import type { CliEnvironment } from './env';

type Options = Readonly<Record<string, unknown>>;
type LocalTools = Pick<CliTools, 'out' | 'places' | 'consoleClient'>;

/** Commands that work on the server's files, or before any account exists. */
export const HOST_COMMANDS: ReadonlySet<string> = new Set([
  'restore',
  'check',
  'move',
  'setup-link',
  'users create-admin',
  'builds publish',
]);

/**
 * Decides between the server on this host and a remote one. On a server host, the variables alone
 * never select the token: scripts there set them for other programs, and rely on the console.
 * @returns undefined for the server on this host
 * @throws {AppError} INVALID if the command cannot act on the selected server
 */
export async function chooseServer(
  path: string,
  options: Options,
  environment: CliEnvironment,
  tools: LocalTools,
): Promise<Credentials | undefined> {
  const { url, token, loginFile = '' } = environment.remote ?? {};
  const hostCommand = hostCommandName(path, options);
  if (options.remote === true) return requireRemote(hostCommand, options, environment);
  const isConfigured = (url ?? token) !== undefined || existsSync(loginFile);
  if (options.remote === undefined || options.data !== undefined || !isConfigured) return undefined;
  const choice = await defaultChoice(path, hostCommand !== undefined, environment, tools);
  if (choice === 'remote') return requireRemote(hostCommand, options, environment);
  if (choice === 'local-with-warning')
    tools.out.error(localWarning(tools.places.serverDirectory({}), hostCommand));
  return undefined;
}

async function defaultChoice(
  path: string,
  needsHost: boolean,
  environment: CliEnvironment,
  tools: LocalTools,
): Promise<'remote' | 'local' | 'local-with-warning'> {
  if (await isRunning(tools))
    return (await knowsToken(tools, environment)) ? 'local' : 'local-with-warning';
  const { service, data, databaseUrl, remote } = environment;
  const hasData = hasWritableData(tools.places.serverDirectory({}));
  if (hasData && (service ?? data) !== undefined) return 'local';
  // These work while no server runs, and a restore even on a host that has never had one.
  const worksOffline = needsHost || (path === 'backup' && (hasData || databaseUrl !== undefined));
  const hasVariables = (remote?.url ?? remote?.token) !== undefined;
  return worksOffline && hasVariables ? 'local-with-warning' : 'remote';
}

function requireRemote(
  hostCommand: string | undefined,
  options: Options,
  { remote = {} }: CliEnvironment,
): Credentials {
  if (options.data !== undefined)
    throw new AppError('INVALID', 'Specify either --remote or --data.');
  if (hostCommand !== undefined) {
    throw new AppError(
      'INVALID',
      `${hostCommand} cannot use a token. Run it on the server host; if this is that host, select its data directory with --data.`,
    );
  }
  const credentials = findCredentials(remote);
  if (credentials !== undefined) return credentials;
  throw new AppError('INVALID', `No remote server is configured. ${HOW_TO_CONNECT}`);
}

/** @returns undefined if the command can use a token */
function hostCommandName(path: string, options: Options): string | undefined {
  if (HOST_COMMANDS.has(path)) return `"opsbro server ${path}"`;
  if (path !== 'backup') return undefined;
  const flags = {
    '--to': options.to,
    '--embedded': options.embedded,
    '--database-url-file': options.databaseUrlFile,
  };
  const [flag] = Object.entries(flags).find(([, value]) => value) ?? [];
  return flag && `"opsbro server backup ${flag}"`;
}

function localWarning(directory: string, hostCommand: string | undefined): string {
  return hostCommand === undefined
    ? `Warning: using the server on this host (${directory}), not the remote one. Select one with --remote or --data.`
    : `Warning: ${hostCommand} must run on the server host. It acts on this host (${directory}), not on the remote server.`;
}

/** False also for a server that this user may not access. */
async function isRunning({ consoleClient }: LocalTools): Promise<boolean> {
  try {
    await consoleClient({}).pid();
    return true;
  } catch {
    return false;
  }
}

/** A server has many addresses, but only its own database lists its tokens. */
async function knowsToken(
  { consoleClient }: LocalTools,
  { remote = {} }: CliEnvironment,
): Promise<boolean> {
  // Without a token there is no other server to mean. Program channels receive only a link.
  if (remote.token === undefined && !existsSync(remote.loginFile ?? '')) return true;
  try {
    const own = parseToken(remote.token?.trim() ?? findCredentials(remote)?.token ?? '');
    const tokens = await consoleClient({}).api.tokens.list.query({ all: true });
    return tokens.some(({ id }) => id === own?.id);
  } catch {
    return false;
  }
}

function hasWritableData(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return !holdsNothing(directory);
  } catch {
    return false;
  }
}
