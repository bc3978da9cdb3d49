import { posix } from 'node:path';
import { expandGlob } from './expand-glob';

export const SSHD_CONFIG = '/etc/ssh/sshd_config';
/** The include limit of sshd. */
const DEPTH_MAX = 16;
const FILES_MAX = 256;

/** One line of sshd_config(5). */
export interface SshdDirective {
  /** The keyword as written, in lower case. */
  readonly name: string;
  /** The current keyword, which differs from `name` for a deprecated alias. */
  readonly keyword: string;
  readonly values: readonly string[];
}

interface Block {
  readonly scope: 'global' | 'match-all' | 'conditional';
  /** The words of all enclosing conditional Match lines, such as `User`, `ada`. */
  readonly criteria: readonly string[];
}

export interface SshdSetting extends SshdDirective, Block {
  readonly path: string;
}

export interface SshdConfig {
  /** Settings that apply to at least one connection. Overridden lines are omitted. */
  readonly settings: readonly SshdSetting[];
  /** False if a file was unreadable or an include limit was reached. */
  readonly isComplete: boolean;
}

export interface ConfigFiles {
  /** Empty text for a missing file, `undefined` for an unreadable one. */
  read(path: string): Promise<{ readonly path: string; readonly text: string | undefined }>;
  names(directory: string): Promise<readonly string[]>;
}

const ALIASES = new Map([
  ['challengeresponseauthentication', 'kbdinteractiveauthentication'],
  ['skeyauthentication', 'kbdinteractiveauthentication'],
  ['dsaauthentication', 'pubkeyauthentication'],
  ['hostbasedacceptedkeytypes', 'hostbasedacceptedalgorithms'],
  ['pubkeyacceptedkeytypes', 'pubkeyacceptedalgorithms'],
  ['keepalive', 'tcpkeepalive'],
]);

/** Repeated lines add up. For other keywords the first line wins. */
export const CUMULATIVE =
  /^(?:(?:allow|deny)(?:users|groups)|acceptenv|port|listenaddress|hostkey|hostcertificate)$/;
/** The value is the rest of the line, including quotes and `#`. */
const VERBATIM = /command$|^versionaddendum$/;
/** Read once at startup, so `Match all` does not override them. */
const STARTUP_ONLY = new Set(
  `addressfamily ciphers compression debianbanner fingerprinthash gssapicleanupcredentials
   gssapikexalgorithms gssapikeyexchange gssapistorecredentialsonrekey gssapistrictacceptorcheck
   hostcertificate hostkey hostkeyagent hostkeyalgorithms ignoreuserknownhosts kerberosorlocalpasswd
   kerberosticketcleanup kexalgorithms listenaddress logingracetime macs maxstartups modulifile
   permituserenvironment persourcemaxstartups persourcenetblocksize pidfile port printlastlog printmotd
   securitykeyprovider strictmodes syslogfacility tcpkeepalive usedns usepam versionaddendum
   xauthlocation`.split(/\s+/),
);

/** Returns `undefined` for a blank line or a comment. */
export function parseSshdLine(line: string): SshdDirective | undefined {
  const [, written, rest = ''] = /^"?([A-Za-z]\w*)"?(?:\s*=\s*|\s+)(.*)$/s.exec(line.trim()) ?? [];
  if (written === undefined) return undefined;
  const name = written.toLowerCase();
  const values = VERBATIM.test(name) ? [rest] : splitValues(rest);
  return { name, keyword: ALIASES.get(name) ?? name, values };
}

/** Splits at spaces outside quotes, up to a comment. */
export function splitValues(text: string): string[] {
  const words: string[] = text.match(/(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\\.|\S)+/g) ?? [];
  const comment = words.findIndex((word) => word.startsWith('#'));
  return words
    .slice(0, comment === -1 ? undefined : comment)
    .map((word) =>
      word.replace(
        /\\(["'\\ ])|(["'])((?:\\.|[^\\])*?)\2/g,
        (_, escaped?: string, _quote?: string, quoted = '') =>
          escaped ?? quoted.replace(/\\(["'\\])/g, '$1'),
      ),
    );
}

/** Identifies the option that a line sets. Each subsystem is a separate option. */
export function optionOf({ keyword, values }: SshdDirective): string {
  return keyword === 'subsystem' ? `${keyword} ${values[0]}` : keyword;
}

/** Reads sshd_config and its includes with the precedence rules of sshd. */
export async function readSshdConfig(files: ConfigFiles, main = SSHD_CONFIG): Promise<SshdConfig> {
  const settings: SshdSetting[] = [];
  let isComplete = true;
  let fileCount = 0;

  async function include(patterns: readonly string[], block: Block, depth: number) {
    for (const pattern of patterns) {
      for (const path of await expandGlob(posix.resolve('/etc/ssh', pattern), files)) {
        fileCount += 1;
        if (depth > DEPTH_MAX || fileCount > FILES_MAX) isComplete = false;
        else await readFile(path, block, depth);
      }
    }
  }

  async function readFile(file: string, outer: Block, depth: number): Promise<void> {
    const { path, text } = await files.read(file);
    isComplete &&= text !== undefined;
    // A Match block ends with its file.
    let block = outer;
    for (const line of (text ?? '').split('\n').flatMap((each) => parseSshdLine(each) ?? [])) {
      if (line.keyword === 'match') block = blockOf(line, outer);
      else if (line.keyword === 'include') await include(line.values, block, depth + 1);
      else settings.push({ ...line, ...block, path });
    }
  }

  await readFile(main, { scope: 'global', criteria: [] }, 0);
  return { settings: withoutOverridden(settings), isComplete };
}

function blockOf({ values }: SshdDirective, outer: Block): Block {
  if (values.join().toLowerCase() !== 'all')
    return { scope: 'conditional', criteria: [...outer.criteria, ...values] };
  return outer.scope === 'conditional' ? outer : { scope: 'match-all', criteria: [] };
}

function withoutOverridden(settings: readonly SshdSetting[]): SshdSetting[] {
  const overrides = new Set(
    settings
      .filter(({ scope, keyword }) => scope === 'match-all' && !STARTUP_ONLY.has(keyword))
      .map(optionOf),
  );
  const winners = new Map<string, SshdSetting>();
  return settings.filter((setting) => {
    const option = optionOf(setting);
    if (setting.scope === 'global' && overrides.has(option)) return false;
    if (CUMULATIVE.test(option)) return true;
    const winner = winners.get(option);
    if (setting.scope === 'conditional') return winner?.scope !== 'match-all';
    if (winner === undefined) winners.set(option, setting);
    // An alias that repeats the winning value stays: older versions read it separately.
    return (
      winner === undefined ||
      (winner.name !== setting.name && winner.values.join() === setting.values.join())
    );
  });
}
