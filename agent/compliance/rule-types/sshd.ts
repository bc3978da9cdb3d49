import { z } from 'zod';
import {
  CUMULATIVE,
  optionOf,
  parseSshdLine,
  SSHD_CONFIG,
  type SshdDirective,
  type SshdSetting,
} from '@/agent/collectors/service/sshd-config';
import type { Difference } from '@/common/compliance/compliance';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  joinFindings,
  OVERRIDDEN,
} from '../definitions/define-rule-type';
import { linePattern } from '../definitions/line-pattern';
import { oneLine } from '../definitions/parameter-schemas';
import type { FileReader } from '../files/file-reader';
import { readLinked } from '../files/read-linked';
import {
  canonicalValue,
  readSshdSettings,
  SSHD_DEFAULTS,
  spellingsOf,
} from '../inspection/formats/sshd-settings';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';

/** Read before the rest of the main file, if that file includes the directory first. */
const FIRST = '/etc/ssh/sshd_config.d/00-opsbro.conf';

const settingValue = z.union([oneLine, z.number().transform(String)]);
const keyword = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9]{1,63}$/, 'expected a keyword of sshd_config(5)');

export const sshd = defineRuleType({
  name: 'sshd',
  summary: 'Manages sshd settings, validated by sshd. Add a reload to post_commands.',
  parameters: z.strictObject({
    settings: z
      .record(keyword, settingValue)
      .default({})
      .describe('In sshd_config(5) format, such as {PermitRootLogin: "no", MaxAuthTries: 4}.'),
    refused: z
      .record(keyword, z.string().min(1).max(256))
      .default({})
      .describe(
        'Forbidden values in any included file, as RE2 patterns: {PermitRootLogin: "^yes$"}.',
      ),
    instead: z
      .record(keyword, settingValue)
      .default({})
      .describe('What to set while a forbidden value is found: {PermitRootLogin: "no"}.'),
  }),
  manages: ({ settings }) =>
    Object.entries(settings).flatMap(([name, value]) =>
      valueClaims('sshd', { [`setting ${name.toLowerCase()}`]: comparableValue(value) }),
    ),
  async inspect({ settings: wanted, refused, instead }, machine) {
    const main = await readLinked(SSHD_CONFIG, machine.files);
    const found = await readSshdSettings(machine.files);
    // Without this file, sshd is either not installed or configured elsewhere.
    const hasConfig = (await machine.files.facts(main.path)) !== undefined;
    const config = { found, hasConfig };
    const ofRefused = refusedFinding(refused, config);
    const replacements = Object.entries(instead).filter(([name]) => isFound(name, refused, config));
    const settings = { ...Object.fromEntries(replacements), ...wanted };
    if (Object.keys(settings).length === 0) return ofRefused;

    const drifted = Object.entries(settings).flatMap(([name, value]) => {
      const difference = differenceOf(name, value, config);
      return difference === undefined ? [] : [{ name, line: `${name} ${value}`, difference }];
    });
    const file = includesFirst(main.text) ? FIRST : SSHD_CONFIG;
    if (drifted.length === 0 && !found.some(({ path }) => path === FIRST)) return ofRefused;
    const check = await validatorOf(machine.files);
    const permissions = file === FIRST ? { permissions: 0o600 } : {};
    const edit = await textFinding({ file, ...permissions, check }, machine, (text) =>
      drifted.map(({ line }) => line).reduce(withSetting, text),
    );
    if (drifted.length === 0) return joinFindings([edit, ofRefused]);
    const differences = drifted
      .filter(({ name }) => name in wanted)
      .map(({ difference }) => difference);
    const remark = edit.changes.length === 0 ? { remark: OVERRIDDEN } : {};
    const isReplaced = drifted.some(({ name }) => name in instead);
    const rest = isReplaced ? { differences: ofRefused.differences, changes: [] } : ofRefused;
    return joinFindings([{ ...edit, differences, ...remark }, rest]);
  },
});

/** Debian's sshd needs /run/sshd, which is absent while it is stopped or awaits socket activation. */
async function validatorOf(files: FileReader): Promise<string[]> {
  const words = ['sshd', '-t', '-f', '{file}'];
  if (!(await files.facts('/etc/debian_version')) || (await files.facts('/run/sshd'))) return words;
  return ['sh', '-c', 'mkdir -p -m 755 /run/sshd && exec "$0" "$@"', ...words];
}

interface Config {
  readonly found: readonly SshdSetting[];
  readonly hasConfig: boolean;
}

function directiveOf(line: string): SshdDirective {
  return parseSshdLine(line) ?? { name: '', keyword: '', values: [] };
}

/** Compares a setting with the value for connections that no conditional Match block selects. */
function differenceOf(
  name: string,
  expected: string,
  { found, hasConfig }: Config,
): Difference | undefined {
  const wanted = directiveOf(`${name} ${expected}`);
  const value = canonicalValue(wanted);
  const lines = found.filter(
    (each) => each.scope !== 'conditional' && optionOf(each) === optionOf(wanted),
  );
  const unset = { what: `${name} in ${SSHD_CONFIG}`, expected, found: 'not set' };
  const [first] = lines;
  if (first === undefined)
    return hasConfig && SSHD_DEFAULTS.get(wanted.keyword) === value ? undefined : unset;
  const values = CUMULATIVE.test(wanted.keyword)
    ? lines.flatMap((each) => each.values)
    : first.values;
  if (canonicalValue({ ...wanted, values }) !== value) {
    const { path } = lines.find((each) => canonicalValue(each) !== value) ?? first;
    // The file may be private, so its value is not reported.
    return { what: `${name} in ${path}`, expected, found: 'another value' };
  }
  // Before OpenSSH 8.7, KbdInteractiveAuthentication did not disable this option.
  const needsOwnLine = wanted.name === 'challengeresponseauthentication';
  return needsOwnLine && !lines.some((each) => each.name === wanted.name) ? unset : undefined;
}

/** Whether the option has a forbidden value outside conditional Match blocks. */
function isFound(name: string, refused: Readonly<Record<string, string>>, config: Config): boolean {
  const own = Object.entries(refused).filter(([key]) => key.toLowerCase() === name.toLowerCase());
  const found = config.found.filter(({ scope }) => scope !== 'conditional');
  return refusedFinding(Object.fromEntries(own), { ...config, found }).differences.length > 0;
}

function refusedFinding(refused: Readonly<Record<string, string>>, config: Config): Finding {
  const differences = Object.entries(refused).flatMap(([name, pattern]) => {
    const isRefused = linePattern(pattern, name, true);
    const { keyword } = directiveOf(`${name}=`);
    return possibleValues(keyword, config)
      .filter(({ values }) => spellingsOf({ keyword, values }).some(isRefused))
      .map(({ path, values }) => ({
        what: `${name} in ${path}`,
        expected: 'another value',
        found: values.join(' '),
      }));
  });
  if (differences.length === 0) return COMPLIANT;
  return { differences, changes: [], remark: 'set a value in settings to remediate this' };
}

/** Every value that some connection gets, including the default. */
function possibleValues(
  keyword: string,
  { found, hasConfig }: Config,
): readonly Pick<SshdSetting, 'path' | 'values'>[] {
  const lines = found.filter((each) => each.keyword === keyword);
  if (!hasConfig || lines.some(({ scope }) => scope !== 'conditional')) return lines;
  // This default varies, but every build allows root to log in with a key.
  const value = keyword === 'permitrootlogin' ? 'prohibit-password' : SSHD_DEFAULTS.get(keyword);
  return value === undefined ? lines : [...lines, { path: 'the sshd defaults', values: [value] }];
}

/** Whether the drop-in directory is read before everything else. */
function includesFirst(text: string): boolean {
  const [first] = linesOf(text).flatMap((line) => parseSshdLine(line) ?? []);
  return (
    first?.keyword === 'include' &&
    /^(?:\/etc\/ssh\/)?sshd_config\.d\/\*\.conf$/.test(first.values[0] ?? '')
  );
}

/** Replaces the global lines of a setting with one line, placed before anything that could win. */
function withSetting(text: string, line: string): string {
  const wanted = directiveOf(line);
  const lines = linesOf(text).map((source) => ({ source, ...directiveOf(source) }));
  const indexOf = (...options: string[]) => {
    const index = lines.findIndex((each) => options.includes(optionOf(each)));
    return index === -1 ? lines.length : index;
  };
  const end = indexOf('match');
  const others = lines
    .filter(
      (each, index) =>
        index >= end || each.name !== wanted.name || optionOf(each) !== optionOf(wanted),
    )
    .map(({ source }) => source);
  return joinLines(others.toSpliced(indexOf('match', 'include', optionOf(wanted)), 0, line));
}

/** `undefined` for a value that has other spellings, such as a time, an address or a relative list. */
function comparableValue(value: string): string | undefined {
  const text = value.toLowerCase().replace('without-password', 'prohibit-password');
  if (/^[+^-]|\d[a-z]\b|\d[:.]|["']|^(?:true|false|delayed)$/.test(text)) return undefined;
  return text.split(/\s+/).filter(Boolean).sort().join(' ');
}
