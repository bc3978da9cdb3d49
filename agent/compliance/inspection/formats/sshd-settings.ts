import {
  CUMULATIVE,
  optionOf,
  parseSshdLine,
  type SshdDirective,
  type SshdSetting,
} from '@/agent/collectors/service/sshd-config';
import {
  askSshd,
  askSshdAbout,
  COMMAND_LINE,
  type EffectiveSettings,
  type SshdHost,
  type SshdServer,
} from '@/agent/collectors/service/sshd-effective';
import { RejectedConfiguration } from '../../definitions/define-rule-type';

/** A server with what it states about its settings outside conditional Match blocks. */
export interface SshdState {
  readonly server: SshdServer;
  readonly host: SshdHost;
  /** Empty if sshd is not installed or cannot be run. */
  readonly effective: EffectiveSettings;
  /** Why an installed sshd did not answer a query. The written lines were compared instead. */
  readonly failures: string[];
}

/** A value that some connection gets. */
export interface SshdValue {
  readonly path: string;
  readonly isConditional: boolean;
  /** As written, then as sshd prints it, then the members of a list. */
  readonly spellings: readonly string[];
}

const DEFAULTS = 'the sshd defaults';
/** The printed value of a keyword also depends on these. */
const CONTEXT: Readonly<Record<string, readonly string[]>> = {
  listenaddress: ['addressfamily', 'port'],
};

/** @throws {RejectedConfiguration} */
export async function readSshdState(server: SshdServer, host: SshdHost): Promise<SshdState> {
  const answer = await askSshd(server, host);
  if (answer.is === 'settings') return { server, host, effective: answer.settings, failures: [] };
  if (answer.is === 'rejected') throw new RejectedConfiguration(answer.reason);
  const failures = answer.is === 'unavailable' ? [answer.reason] : [];
  return { server, host, effective: new Map(), failures };
}

export function directiveOf(line: string): SshdDirective {
  return parseSshdLine(line) ?? { name: '', keyword: '', values: [] };
}

/** The lines that set an option outside conditional Match blocks. */
export function linesOfOption(wanted: SshdDirective, { server }: SshdState): SshdSetting[] {
  const ports = server.options.flatMap(([flag, value = '']) => (flag === '-p' ? [value] : []));
  if (wanted.keyword === 'port' && ports.length > 0)
    return [{ ...wanted, values: ports, scope: 'global', criteria: [], path: COMMAND_LINE }];
  return server.config.settings.filter(
    (each) => each.scope !== 'conditional' && optionOf(each) === optionOf(wanted),
  );
}

/** Whether sshd prints the same for its configuration as for this line alone. */
export async function isInEffect(line: string, state: SshdState): Promise<boolean> {
  const wanted = directiveOf(line);
  const value = wanted.values.join(' ');
  const printed = printedValues(wanted, state.effective);
  // sshd prints nothing for an empty list or an obsolete keyword.
  if (printed === undefined) return isWritten(wanted, state);
  // A ListenAddress with its own port overrides Port.
  const addresses = wanted.keyword === 'port' ? state.effective.get('listenaddress') : undefined;
  if (addresses?.every((each) => !printed.includes(each.replace(/.*:| .*/g, '')))) return false;
  if (/^(?:yes|no)$/i.test(value)) return printed.every((each) => each === value.toLowerCase());
  if (isSameSet(printed, CUMULATIVE.test(wanted.keyword) ? wanted.values : [value])) return true;
  const alone = await settingsOfLine(line, state);
  if (alone === undefined) return isWritten(wanted, state);
  const expected = printedValues(wanted, alone);
  return expected !== undefined && isSameSet(printed, expected);
}

function isWritten(wanted: SshdDirective, state: SshdState): boolean {
  const valuesOf = ({ keyword, values }: SshdDirective): readonly string[] =>
    CUMULATIVE.test(keyword)
      ? values
      : [values.join('\n').replace(/^(?:yes|no)$/i, (word) => word.toLowerCase())];
  return isSameSet(linesOfOption(wanted, state).flatMap(valuesOf), valuesOf(wanted));
}

function printedValues(
  { keyword, values }: SshdDirective,
  settings: EffectiveSettings,
): readonly string[] | undefined {
  const printed = settings.get(keyword);
  return keyword === 'subsystem'
    ? printed?.filter((each) => each.startsWith(`${values[0]} `)).map((each) => each.trimEnd())
    : printed;
}

function isSameSet(left: readonly string[], right: readonly string[]): boolean {
  return left.every((each) => right.includes(each)) && right.every((each) => left.includes(each));
}

/** Empty if sshd rejects the line, and `undefined` if it does not answer. */
async function settingsOfLine(
  line: string,
  { server, host, effective, failures }: SshdState,
): Promise<EffectiveSettings | undefined> {
  if (effective.size === 0) return effective;
  const context = (CONTEXT[directiveOf(line).keyword] ?? []).flatMap((keyword) =>
    (effective.get(keyword) ?? []).map((value) => `${keyword} ${value}`),
  );
  const answer = await askSshdAbout([...context, line], server, host);
  if (answer.is !== 'unavailable') return answer.is === 'settings' ? answer.settings : new Map();
  failures.push(answer.reason);
  return undefined;
}

/** Every value that some connection gets, including the default if sshd answers. */
export async function possibleValues(name: string, state: SshdState): Promise<SshdValue[]> {
  const { keyword } = directiveOf(`${name}=`);
  const all = state.server.config.settings.filter((each) => each.keyword === keyword);
  const global =
    keyword === 'port'
      ? linesOfOption(directiveOf('port='), state)
      : all.filter(({ scope }) => scope !== 'conditional');
  const printed = state.effective.get(keyword) ?? [];
  const values: SshdValue[] = global.map((line, index) => ({
    path: line.path,
    isConditional: false,
    spellings: spellingsOf(keyword, line.values, index === 0 ? printed : []),
  }));
  if (global.length === 0 && printed.length > 0)
    values.push({
      path: DEFAULTS,
      isConditional: false,
      spellings: spellingsOf(keyword, [], printed),
    });
  for (const line of all.filter(({ scope }) => scope === 'conditional')) {
    const text = line.values.join(' ');
    const own = /^(?:yes|no)$/i.test(text)
      ? undefined
      : await settingsOfLine(`${keyword} ${text}`, state);
    const spellings = spellingsOf(keyword, line.values, own?.get(keyword) ?? []);
    values.push({ path: line.path, isConditional: true, spellings });
  }
  return values;
}

/** sshd prints `none` or `any` for an unset option, which a pattern for any value must not match. */
export function isPlaceholder({ path, spellings }: SshdValue): boolean {
  return path === DEFAULTS && /^(?:none|any)$/.test(spellings[0] ?? '');
}

function spellingsOf(
  keyword: string,
  written: readonly string[],
  printed: readonly string[],
): readonly string[] {
  const text = written.join(' ');
  const isList = /^(?:ciphers|macs)$|algorithms$/.test(keyword);
  // A leading minus removes the algorithms from the default list.
  const texts = text === '' || (isList && text.startsWith('-')) ? printed : [text, ...printed];
  if (isList) return [...texts, ...texts.flatMap((each) => each.replace(/^[+^]/, '').split(','))];
  if (CUMULATIVE.test(keyword)) return [...texts, ...written];
  // Versions of sshd print different names for this value.
  const isKeyOnly = texts.some((each) => /^(?:without|prohibit)-password$/i.test(each));
  return isKeyOnly ? [...texts, 'prohibit-password', 'without-password'] : texts;
}
