import { posix } from 'node:path';
import { type ConfigFiles, splitValues } from './sshd-config';

/** Read-only access to the files and processes of a host. */
export interface SshdFiles extends ConfigFiles {
  exists(path: string): Promise<boolean>;
  /** A symlink's target; `undefined` if it is unreadable. */
  link(path: string): Promise<string | undefined>;
  /** The processes named `sshd`. Any user can start one. */
  pids(): Promise<readonly string[]>;
}

/** How an SSH server is started. */
export interface SshdCommand {
  /** `undefined` if sshd is not installed. */
  readonly program: string | undefined;
  /** Only those that affect the configuration, such as `['-o', 'Port 2222']`. */
  readonly options: readonly (readonly [flag: string, value?: string])[];
  /** The running listener. */
  readonly pid?: string;
}

const PROGRAMS = ['/usr/sbin/sshd', '/usr/bin/sshd', '/usr/local/sbin/sshd', '/sbin/sshd'];
/** Directories in which only root installs programs. */
const SYSTEM_PROGRAM = /^\/(?:usr|s?bin|opt|nix\/store)\/(?:.*\/)?sshd$/;
const UNIT_DIRECTORIES = ['/etc', '/run', '/usr/local/lib', '/usr/lib'].map(
  (prefix) => `${prefix}/systemd/system`,
);
const FLAGS = /^-([46DdeGiQqRrTtV]*)(?:([bCcEfghkopu])(.*))?$/s;

/** The commands of the running listeners, or else the command that would start one. */
export async function findSshdCommands(files: SshdFiles): Promise<SshdCommand[]> {
  const installed = await firstExisting(PROGRAMS, files);
  const commands = new Map<string, SshdCommand>();
  const add = async ([path = '', ...words]: readonly string[], pid?: string): Promise<void> => {
    const isUsable = SYSTEM_PROGRAM.test(posix.normalize(path)) && (await files.exists(path));
    const command = { program: isUsable ? path : installed, options: optionsOf(words) };
    const key = JSON.stringify(command);
    if (!commands.has(key)) commands.set(key, { ...command, ...(pid && { pid }) });
  };
  for (const pid of await files.pids()) {
    const words = await listenerWords(pid, files);
    if (words !== undefined) await add(words, pid);
  }
  if (commands.size === 0) await add(await unitWords(files));
  return [...commands.values()];
}

async function firstExisting(
  paths: readonly string[],
  files: SshdFiles,
): Promise<string | undefined> {
  for (const path of paths) if (await files.exists(path)) return path;
  return undefined;
}

async function textOf(path: string, files: SshdFiles): Promise<string> {
  return (await files.read(path)).text ?? '';
}

/** Omits options with an effect of their own, such as `-E`, which creates a log file. */
function optionsOf(words: readonly string[]): SshdCommand['options'] {
  const options: [string, string?][] = [];
  for (const rest = [...words]; rest.length > 0;) {
    const [, switches = '', letter, attached] = FLAGS.exec(rest.shift() ?? '') ?? [];
    for (const family of switches.match(/[46]/g) ?? []) options.push([`-${family}`]);
    if (letter === undefined) continue;
    const value = attached || (rest.shift() ?? '');
    if ('cfghop'.includes(letter)) options.push([`-${letter}`, value]);
  }
  return options;
}

async function listenerWords(pid: string, files: SshdFiles): Promise<string[] | undefined> {
  const words = (await textOf(`/proc/${pid}/cmdline`, files)).replace(/\0+$/, '').split('\0');
  const title = /^sshd: (.+) \[listener\]/s.exec(words.join(' '))?.[1];
  // Before OpenSSH 8.2, a listener keeps its arguments. -R and -i serve one connection.
  const isUntitled = /^\S*sshd$/.test(words[0] ?? '') && !words.some(isNoListenerFlag);
  if (title === undefined && !isUntitled) return undefined;
  const program = await trustedProgram(pid, files);
  if (program === undefined) return undefined;
  return [program, ...(title === undefined ? words : await wordsOfTitle(title, files)).slice(1)];
}

function isNoListenerFlag(word: string): boolean {
  return /[GiRTtV]/.test(FLAGS.exec(word)?.[1] ?? '');
}

/**
 * The program of a process that root started on this host, outside any container. The UID is not
 * enough, because a user can give a setuid program any name and arguments.
 */
async function trustedProgram(pid: string, files: SshdFiles): Promise<string | undefined> {
  const status = await textOf(`/proc/${pid}/status`, files);
  if (!/^Uid:\t0\t0\t0\t0$/m.test(status) || /^NSpid:\t\d+\t/m.test(status)) return undefined;
  if ((await rootMountOf(pid, files)) !== (await rootMountOf('1', files))) return undefined;
  const program = (await files.link(`/proc/${pid}/exe`))?.replace(/ \(deleted\)$/, '');
  if (program !== undefined) return posix.basename(program) === 'sshd' ? program : undefined;
  // Reading that link needs CAP_SYS_PTRACE. Only root writes the PID file.
  return (await textOf('/run/sshd.pid', files)).trim() === pid ? '' : undefined;
}

/** The device and directory that a process sees as `/`. */
async function rootMountOf(pid: string, files: SshdFiles): Promise<string | undefined> {
  const mounts = await textOf(`/proc/${pid}/mountinfo`, files);
  return [...mounts.matchAll(/^\d+ \d+ (\S+ \S+) \/ /gm)].at(-1)?.[1];
}

/** A title has lost its quotes. The unit has them, unless it has changed since. */
async function wordsOfTitle(title: string, files: SshdFiles): Promise<string[]> {
  const pieces = title.split(' ');
  if (pieces.slice(1).every((piece) => piece.startsWith('-'))) return pieces;
  const ofUnit = await unitWords(files);
  if (ofUnit.join(' ') === title) return ofUnit;
  const words: string[] = [];
  for (const piece of pieces) {
    const isValue = /^-\w*[cEfghopu]$/.test(words.at(-1) ?? '') && isFlag(words.at(-1) ?? '');
    const startsWord = words.length === 0 || isValue || isFlag(piece);
    words.push(startsWord ? piece : `${words.pop()} ${piece}`);
  }
  return words;
}

/** Distinguishes sshd's flags from parts of a value, such as `-hmac-md5` in `MACs -hmac-md5`. */
function isFlag(word: string): boolean {
  return /^-(?=.)[46Ddeq]*(?:[cEfh](?:\/.*)?|[gpu]\d*|o(?:[A-Za-z]\w+(?:=.*)?)?)?$/s.test(word);
}

/** The service's ExecStart with its variables expanded; see systemd.service(5). */
async function unitWords(files: SshdFiles): Promise<string[]> {
  const unit = (await unitText('ssh.service', files)) || (await unitText('sshd.service', files));
  const valuesOf = (key: string): string[] => {
    const lines = unit.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)`, 'gm'));
    const values = [...lines].map(([, value = '']) => value.trim().replaceAll('%%', '%'));
    return values.slice(values.lastIndexOf('') + 1);
  };
  const assignments = valuesOf('Environment').flatMap(splitValues);
  for (const file of unit === '' ? ['/etc/default/ssh'] : valuesOf('EnvironmentFile')) {
    const text = joinContinued(await textOf(file.replace(/^-/, ''), files));
    for (const [, name, value = ''] of text.matchAll(/^[ \t]*(\w+)[ \t]*=(.*)/gm)) {
      const isQuoted = /^\s*["']/.test(value);
      assignments.push(`${name}=${isQuoted ? splitValues(value).join(' ') : value.trim()}`);
    }
  }
  const variable = (name: string): string =>
    assignments.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
  const [start = 'sshd $SSHD_OPTS'] = valuesOf('ExecStart');
  return splitValues(start.replace(/^[-+!:]+/, '')).flatMap((word) =>
    /^\$\w+$/.test(word)
      ? splitValues(variable(word.slice(1)))
      : word.replace(/\$\{(\w+)\}/g, (_, name: string) => variable(name)),
  );
}

/** A unit followed by its drop-ins; empty if there is none. */
async function unitText(name: string, files: SshdFiles): Promise<string> {
  const main = await firstExisting(
    [...UNIT_DIRECTORIES, '/lib/systemd/system'].map((directory) => `${directory}/${name}`),
    files,
  );
  const dropIns = new Map<string, string>();
  for (const directory of UNIT_DIRECTORIES.toReversed()) {
    for (const each of await files.names(`${directory}/${name}.d`))
      if (each.endsWith('.conf')) dropIns.set(each, `${directory}/${name}.d/${each}`);
  }
  const paths = [main, ...[...dropIns.keys()].sort().map((each) => dropIns.get(each))];
  const texts = await Promise.all(paths.map((path) => (path ? textOf(path, files) : '')));
  return joinContinued(texts.join('\n')).trim();
}

function joinContinued(text: string): string {
  return text.replace(/^[ \t]*[#;].*\n?/gm, '').replaceAll('\\\n', ' ');
}
