import { generateKeyPairSync } from 'node:crypto';
import { posix } from 'node:path';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { expandKeyPath } from './authorized-key';
import { expandGlob } from './expand-glob';
import { findSshdCommands, type SshdCommand, type SshdFiles } from './sshd-commands';
import {
  parseSshdLine,
  readSshdConfig,
  SSHD_CONFIG,
  type SshdConfig,
  type SshdSetting,
} from './sshd-config';

/** What a collector or a rule provides to query sshd. */
export interface SshdHost extends SshdFiles {
  /** Never rejects. The result may be reused while `words` and `inputs` are unchanged. */
  run(
    words: readonly string[],
    options: { readonly inputs: string; readonly isPrivileged: boolean },
  ): Promise<PluginExit>;
}

/** The `path` of a setting that comes from `-o`. */
export const COMMAND_LINE = 'the command line of sshd';

export interface SshdServer extends SshdCommand {
  readonly configPath: string;
  /** The written settings, `-o` first. sshd reports neither their origin nor other Match blocks. */
  readonly config: SshdConfig;
  /** Changes with the command and the configuration files. Group memberships are not included. */
  readonly inputs: string;
  /** The configuration files, and the directories that wildcards list. They need not exist. */
  readonly paths: readonly string[];
}

/** By keyword in lower case, the rest of each line that sshd prints for it. */
export type EffectiveSettings = ReadonlyMap<string, readonly string[]>;

export type SshdAnswer =
  | { readonly is: 'settings'; readonly settings: EffectiveSettings }
  /** `rejected`: the configuration is invalid. `unavailable`: sshd could not be run. */
  | { readonly is: 'not-installed' | 'rejected' | 'unavailable'; readonly reason: string };

/** Selects Match blocks. Those that need an omitted field do not apply. */
export interface SshdConnection {
  readonly user: string;
  readonly address?: string;
}

const NO_RUN_DIRECTORY = /Missing privilege separation directory: \/run\/sshd/;
const HOST_PROBLEM = /privilege separation|no hostkeys available|Permission denied/i;
/** Before OpenSSH 8.1, Match blocks need a complete connection. */
const PARTIAL_CONNECTION = /not in connection test specification|are all required/;
/** The capability keeps root's files readable. */
const AS_NOBODY = [
  'setpriv',
  '--reuid=65534',
  '--inh-caps=+dac_override',
  '--ambient-caps=+dac_override',
];
const WITH_HOST_KEY = 'printf %s "$0" | "$@" -h /dev/stdin';
const REASON_LENGTH_MAX = 300;

/** One server for each distinct listener. Without a listener, the one that the service would start. */
export async function findSshdServers(host: SshdFiles): Promise<SshdServer[]> {
  const commands = await findSshdCommands(host);
  return Promise.all(commands.map((command) => readServer(command, host)));
}

async function readServer(command: SshdCommand, host: SshdFiles): Promise<SshdServer> {
  const { program, options } = command;
  const configPath = posix.resolve(
    '/',
    options.findLast(([flag]) => flag === '-f')?.[1] ?? SSHD_CONFIG,
  );
  const overrides = options.flatMap(([flag, value]) => (flag === '-o' ? [value] : []));
  const inputs: unknown[] = [program, options];
  const paths = new Set<string>();
  const read: SshdFiles['read'] = async (path) => {
    if (path === COMMAND_LINE)
      return { path, text: [...overrides, `Include ${JSON.stringify(configPath)}`].join('\n') };
    const file = await host.read(path);
    inputs.push(file);
    paths.add(path).add(file.path);
    return file;
  };
  const names: SshdFiles['names'] = (path) => {
    paths.add(path);
    return host.names(path);
  };
  const config = await readSshdConfig({ read, names }, COMMAND_LINE);
  return { ...command, configPath, config, inputs: JSON.stringify(inputs), paths: [...paths] };
}

/**
 * The settings that sshd computes from its arguments and its current files.
 * @param connection omit it for the settings outside conditional Match blocks
 */
export async function askSshd(
  server: SshdServer,
  host: SshdHost,
  connection?: SshdConnection,
): Promise<SshdAnswer> {
  const words = server.options.flatMap(([flag, value]) =>
    value === undefined ? [flag] : [flag, value],
  );
  const hasMatch = server.config.settings.some(({ scope }) => scope === 'conditional');
  const { user, address } = (hasMatch && connection) || {};
  if (user?.includes(','))
    return { is: 'unavailable', reason: `sshd cannot test the user name ${user}` };
  const spec = [user && `user=${user}`, address && `addr=${address},host=${address}`].filter(
    Boolean,
  );
  const answer = await dump(server, [...words, ...(user ? ['-C', spec.join()] : [])], host);
  if (answer.is !== 'rejected' || !PARTIAL_CONNECTION.test(answer.reason)) return answer;
  const from = address ?? '192.0.2.255';
  const complete = `user=${user ?? 'opsbro.invalid'},addr=${from},host=${from},laddr=${from},lport=22`;
  return dump(server, [...words, '-C', complete], host);
}

/** What sshd prints if its configuration consists of these lines. */
export function askSshdAbout(
  lines: readonly string[],
  server: SshdServer,
  host: SshdHost,
): Promise<SshdAnswer> {
  // sshd needs a host key, and the default ones may not exist.
  const keys = lines.some((line) => parseSshdLine(line)?.keyword === 'hostkey')
    ? []
    : server.config.settings.filter(({ keyword }) => keyword === 'hostkey');
  const words = [
    ...['-f', '/dev/null', ...lines.flatMap((line) => ['-o', line])],
    ...keys.flatMap(({ values }) => ['-h', values.join(' ')]),
    ...server.options.flatMap(([flag, value = '']) => (flag === '-h' ? [flag, value] : [])),
  ];
  return dump(server, words, host);
}

async function dump(
  { program, inputs }: SshdServer,
  words: readonly string[],
  host: SshdHost,
): Promise<SshdAnswer> {
  if (program === undefined) return { is: 'not-installed', reason: 'sshd is not installed' };
  const run = async (command: readonly string[], isPrivileged = false): Promise<SshdAnswer> =>
    answerOf(await host.run([...command, ...words], { inputs, isPrivileged }));
  const tested = await run([program, '-T']);
  if (tested.is !== 'unavailable' || !HOST_PROBLEM.test(tested.reason)) return tested;
  // Since OpenSSH 9.3, -G needs neither host keys nor the directory.
  const printed = await run([program, '-G']);
  if (printed.is === 'settings') return printed;
  const withKey = ['sh', '-c', WITH_HOST_KEY, throwawayKey()];
  const keyed = NO_RUN_DIRECTORY.test(tested.reason)
    ? tested
    : await run([...withKey, program, '-T']);
  if (keyed.is !== 'unavailable') return keyed;
  if (!NO_RUN_DIRECTORY.test(keyed.reason)) return tested;
  // Debian creates the directory only while the service runs, and only root's sshd needs it.
  const asNobody = await run(
    [...AS_NOBODY, ...(keyed === tested ? [] : withKey), program, '-T'],
    true,
  );
  return asNobody.is === 'settings' ? asNobody : tested;
}

let hostKey: string | undefined;

/** Lets sshd -T run where the host keys are missing or unreadable. It protects nothing. */
function throwawayKey(): string {
  hostKey ??= String(
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
      type: 'sec1',
      format: 'pem',
    }),
  );
  return hostKey;
}

function answerOf(exit: PluginExit): SshdAnswer {
  if (exit.is === 'failed') return { is: 'unavailable', reason: `sshd -T failed: ${exit.reason}` };
  const settings = new Map<string, string[]>();
  for (const [, name = '', value = ''] of exit.stdout.matchAll(/^(\w+) ?(.*)/gm)) {
    const keyword = parseSshdLine(`${name}=`)?.keyword ?? name;
    settings.set(keyword, [...(settings.get(keyword) ?? []), value]);
  }
  if (exit.code === 0 && settings.has('port')) return { is: 'settings', settings };
  const output = exit.stderr.trim().replace(/\s*\n/g, '; ').slice(-REASON_LENGTH_MAX);
  const reason = `sshd -T failed: ${output || `exit code ${exit.code}`}`;
  const isRejected = exit.code !== 0 && output !== '' && !HOST_PROBLEM.test(output);
  return { is: isRejected ? 'rejected' : 'unavailable', reason };
}

/** The effective AuthorizedKeysFile. sshd prints no quotes, so the written line decides the split. */
export function keyFilePatternsOf(
  settings: EffectiveSettings,
  written: readonly SshdSetting[],
): readonly string[] {
  const [printed = ''] = settings.get('authorizedkeysfile') ?? [];
  const line = written.find(
    ({ keyword, values }) => keyword === 'authorizedkeysfile' && values.join(' ') === printed,
  );
  return line?.values ?? printed.split(' ').filter(Boolean);
}

/**
 * The paths that values of AuthorizedKeysFile select for an account; they need not exist. OpenSSH 10
 * expands wildcards and earlier versions do not, so both readings are returned.
 */
export async function expandKeyFiles(
  patterns: readonly string[],
  account: { readonly name: string; readonly uid: number; readonly home: string },
  files: Pick<SshdFiles, 'names'>,
): Promise<string[]> {
  const paths = new Set<string>();
  for (const pattern of patterns.filter((each) => each.toLowerCase() !== 'none')) {
    const path = expandKeyPath(pattern, account);
    for (const each of [path, ...(await expandGlob(path, files))]) paths.add(each);
  }
  return [...paths];
}
