import { z } from 'zod';
import { optionOf, parseSshdLine, SSHD_CONFIG } from '@/agent/collectors/service/sshd-config';
import { COMMAND_LINE } from '@/agent/collectors/service/sshd-effective';
import type { Difference } from '@/common/compliance/compliance';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  doubtfulFinding,
  type Finding,
  joinFindings,
  manualFinding,
  OVERRIDDEN,
} from '../definitions/define-rule-type';
import { linePattern } from '../definitions/line-pattern';
import { oneLine } from '../definitions/parameter-schemas';
import type { FileReader } from '../files/file-reader';
import { readLinked } from '../files/read-linked';
import {
  directiveOf,
  isInEffect,
  isPlaceholder,
  linesOfOption,
  possibleValues,
  readSshdState,
  type SshdState,
} from '../inspection/formats/sshd-settings';
import type { MachineView } from '../inspection/machine-view';
import { reloadFinding } from '../inspection/sshd-reload';
import { readSshdServers } from '../inspection/sshd-servers';
import { socketFinding } from '../inspection/sshd-socket';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';

/** Read before the rest of the main file, if that file includes the directory first. */
const FIRST = '/etc/ssh/sshd_config.d/00-opsbro.conf';

/** Two servers cannot share these. */
const PER_LISTENER = /^(?:port|listenaddress|pidfile)$/i;

const settingValue = z.union([oneLine, z.number().transform(String)]);
const keyword = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9]{1,63}$/, 'expected a keyword of sshd_config(5)');

export const sshd = defineRuleType({
  name: 'sshd',
  summary: 'Manages sshd settings, validated by sshd. Add a restart of sshd to post_commands.',
  proof:
    "sshd -T, run with each listener's arguments, prints each setting as the global value. Only refused covers conditional Match blocks. With socket activation, only the configured addresses are open. Unknown if an installed sshd does not answer, or if a listener may not have loaded the current values.",
  parameters: z.strictObject({
    settings: z
      .record(keyword, settingValue)
      .default({})
      .describe(
        'Global values, such as {PermitRootLogin: "no", MaxAuthTries: 4}. A Match block may override them; use refused to forbid that.',
      ),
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
    const { host, main, others } = await readSshdServers(machine);
    const state = await readSshdState(main, host);
    const ofOthers = await Promise.all(others.map((server) => readSshdState(server, host)));
    const forbidden = await refusedValues(refused, state);
    const replacements = Object.entries(instead).filter(([name]) =>
      forbidden.some(
        (each) => !each.isConditional && each.name.toLowerCase() === name.toLowerCase(),
      ),
    );
    const drifted = await driftOf({ ...Object.fromEntries(replacements), ...wanted }, state);
    const editable = drifted.filter(({ isEditable }) => isEditable);
    const isManaged = drifted.length > 0 || Object.keys(wanted).length > 0;
    const edit = isManaged ? await editFinding(editable, state, machine) : COMPLIANT;
    const reported = drifted
      .filter(({ name }) => name in wanted)
      .map(({ difference }) => difference);
    const keywords = Object.keys(wanted).map((name) => name.toLowerCase());
    const written = edit.changes.length > 0 ? editable.map(({ line }) => line) : [];
    const elsewhere = await Promise.all(
      ofOthers.map((other) => otherListenerFinding(wanted, refused, other)),
    );
    const judged = Object.keys({ ...wanted, ...refused }).map(
      (name) => directiveOf(`${name}=`).keyword,
    );
    const reloads = await Promise.all(
      [state, ...ofOthers].map((each) => reloadFinding(each, judged, machine.root)),
    );
    return joinFindings([
      drifted.length === 0
        ? edit
        : { differences: reported, changes: edit.changes, ...remarkOf(drifted, edit) },
      refusedFinding(
        forbidden,
        drifted.some(({ name }) => name in instead),
      ),
      await socketFinding({ keywords, written }, state, machine),
      ...elsewhere,
      ...[state, ...ofOthers].flatMap(({ failures }) => failures.map(doubtfulFinding)),
      ...reloads,
    ]);
  },
});

type Settings = Readonly<Record<string, string>>;

interface Drift {
  readonly name: string;
  readonly line: string;
  readonly difference: Difference;
  /** False if the arguments of sshd override the files that this rule edits. */
  readonly isEditable: boolean;
}

interface RefusedValue {
  readonly name: string;
  readonly isConditional: boolean;
  readonly difference: Difference;
}

const BY_ARGUMENTS =
  'the arguments of sshd take precedence; change -o, -p or -f in its service and restart it';

function remarkOf(drifted: readonly Drift[], edit: Finding): Pick<Finding, 'remark'> {
  if (drifted.some(({ isEditable }) => !isEditable)) return { remark: BY_ARGUMENTS };
  return edit.changes.length === 0 ? { remark: OVERRIDDEN } : {};
}

async function editFinding(
  drifted: readonly Drift[],
  { server }: SshdState,
  machine: MachineView,
): Promise<Finding> {
  if (drifted.length === 0 && !server.config.settings.some(({ path }) => path === FIRST))
    return COMPLIANT;
  const main = await readLinked(SSHD_CONFIG, machine.files);
  const target = includesFirst(main.text)
    ? { file: FIRST, permissions: 0o600 }
    : { file: SSHD_CONFIG };
  const check = await validatorOf(machine.files);
  return textFinding({ ...target, check }, machine, (text) =>
    drifted.map(({ line }) => line).reduce(withSetting, text),
  );
}

/** A second server may deliberately have other settings, but no refused values. */
async function otherListenerFinding(
  wanted: Settings,
  refused: Settings,
  state: SshdState,
): Promise<Finding> {
  const other = `another sshd runs as PID ${state.server.pid}`;
  const [different] = (await driftOf(wanted, state)).filter(({ name }) => !PER_LISTENER.test(name));
  return joinFindings([
    manualFinding(
      (await refusedValues(refused, state)).map(({ difference }) => difference),
      `${other}; change it manually`,
    ),
    different ? doubtfulFinding(`${other}, with another ${different.difference.what}`) : COMPLIANT,
  ]);
}

/** Debian's sshd needs /run/sshd, which is absent while it is stopped or awaits socket activation. */
async function validatorOf(files: FileReader): Promise<string[]> {
  const words = ['sshd', '-t', '-f', '{file}'];
  if (!(await files.facts('/etc/debian_version')) || (await files.facts('/run/sshd'))) return words;
  return ['sh', '-c', 'mkdir -p -m 755 /run/sshd && exec "$0" "$@"', ...words];
}

/** Compares settings with the values for connections that no conditional Match block selects. */
async function driftOf(settings: Settings, state: SshdState): Promise<Drift[]> {
  const { configPath } = state.server;
  const drifted: Drift[] = [];
  for (const [name, expected] of Object.entries(settings)) {
    const line = `${name} ${expected}`;
    if (await isInEffect(line, state)) continue;
    const wanted = directiveOf(line);
    const lines = linesOfOption(wanted, state);
    const { path } =
      lines.find(({ values }) => values.join() !== wanted.values.join()) ?? lines[0] ?? {};
    // The file may be private, so its value is not reported.
    const found = path === undefined ? 'not set' : 'another value';
    const difference = { what: `${name} in ${path ?? configPath}`, expected, found };
    drifted.push({
      name,
      line,
      difference,
      isEditable: configPath === SSHD_CONFIG && path !== COMMAND_LINE,
    });
  }
  return drifted;
}

async function refusedValues(refused: Settings, state: SshdState): Promise<RefusedValue[]> {
  const values: RefusedValue[] = [];
  for (const [name, pattern] of Object.entries(refused)) {
    const isRefused = linePattern(pattern, name, true);
    for (const value of await possibleValues(name, state)) {
      const found = value.spellings.find(isRefused);
      if (found === undefined || (isPlaceholder(value) && isRefused('/any/path'))) continue;
      const difference = { what: `${name} in ${value.path}`, expected: 'another value', found };
      values.push({ name, isConditional: value.isConditional, difference });
    }
  }
  return values;
}

function refusedFinding(values: readonly RefusedValue[], isReplaced: boolean): Finding {
  const differences = values.map(({ difference }) => difference);
  if (isReplaced) return { differences, changes: [] };
  return manualFinding(differences, 'set a value in settings to remediate this');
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
