import { posix } from 'node:path';
import { z } from 'zod';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  manualFinding,
} from '../definitions/define-rule-type';
import { yesOrNo } from '../definitions/parameter-schemas';
import {
  assignedValue,
  bootSetting,
  canonicalSysctlValue,
  settingIn,
  sysctlPath,
} from '../inspection/formats/sysctl-config';
import {
  interfaceKey,
  isAllInterfacesKey,
  overridingInterfaces,
  type RunningSetting,
} from '../inspection/formats/sysctl-interfaces';
import type { MachineView } from '../inspection/machine-view';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';
import { directory } from './directory';

/** Read last, even after `99-sysctl.conf`, so that it overrides other files; see sysctl.d(5). */
const FILE = '/etc/sysctl.d/zz-opsbro.conf';
const SET_MS = 10_000;

export const sysctl = defineRuleType({
  name: 'sysctl',
  summary: 'Sets a kernel parameter, now and at boot.',
  proof:
    'The running kernel reports the value and, unless kept is false, the last assignment in sysctl.d and sysctl.conf agrees. A program such as a network manager may still change it after boot.',
  parameters: z
    .strictObject({
      key: z
        .string()
        .regex(/^[a-z0-9_]+(?:[./][A-Za-z0-9_-]+)+$/, 'expected a key such as net.ipv4.ip_forward')
        .describe('Parameter name, such as net.ipv4.ip_forward.'),
      value: z
        .union([z.string(), z.number()])
        .transform((value) => words(String(value)))
        .pipe(z.string().regex(/^[^\0\n]{1,1024}$/, 'expected one line'))
        .describe('Value. Separate multiple numbers with spaces.'),
      also_accept: z
        .array(z.union([z.string(), z.number()]).transform((value) => words(String(value))))
        .optional()
        .describe('Other values that comply and are left unchanged, such as stricter ones.'),
      kept: yesOrNo
        .default(true)
        .describe(
          `Persist the value in ${FILE}, unless sysctl.d already sets it. If false, only the running kernel is checked.`,
        ),
      persist_changes: yesOrNo
        .optional()
        .describe('With kept: false, still persist a value that the rule has to change.'),
      interfaces: yesOrNo
        .optional()
        .describe(
          'For a conf.all key, also check and set each interface that overrides it. Default: true only when disabling ICMP redirects.',
        ),
    })
    .refine(({ key, interfaces }) => !interfaces || isAllInterfacesKey(key), {
      error: 'interfaces requires a key such as net.ipv4.conf.all.rp_filter',
    }),
  manages: (wanted) => [
    {
      object: `kernel parameter ${sysctlPath(wanted.key)}`,
      property: 'value',
      edit: (found) => canonicalSysctlValue(targetValue(wanted, found)),
    },
  ],
  async inspect(wanted, machine) {
    const { key, kept: isKept, persist_changes, interfaces } = wanted;
    const running = await machine.files.text(`/proc/sys/${sysctlPath(key)}`);
    const value = targetValue(wanted, words(running ?? ''));
    if (running === undefined) {
      const differences = [{ what: key, expected: value, found: 'no such setting' }];
      return {
        differences,
        changes: [],
        remark: 'the running kernel does not support this parameter',
      };
    }
    const { wrong, changed, keys } = await runningDrift(
      { key, found: words(running) },
      value,
      interfaces,
      machine,
    );
    const differences = wrong.map(({ key, found }) => ({
      what: `${key} of the running kernel`,
      expected: value,
      found,
    }));
    const persists = isKept || (persist_changes && wrong.length > 0);
    const kept = persists ? await persistenceFinding(keys, value, machine) : COMPLIANT;
    return {
      ...kept,
      differences: [...differences, ...(isKept ? kept.differences : [])],
      changes: [...kept.changes, ...setCommands(key, changed, value)],
    };
  },
});

/** The value that is found if the rule accepts it, and otherwise the rule's own. */
function targetValue(
  { value, also_accept = [] }: { value: string; also_accept?: readonly string[] | undefined },
  found: string,
): string {
  const actual = canonicalSysctlValue(found);
  return also_accept.find((each) => canonicalSysctlValue(each) === actual) ?? value;
}

interface RunningDrift {
  /** The settings to report. */
  readonly wrong: readonly RunningSetting[];
  /** The settings to change now. */
  readonly changed: readonly RunningSetting[];
  /** The keys to persist, starting with the rule's own. */
  readonly keys: readonly [string, ...string[]];
}

async function runningDrift(
  own: RunningSetting,
  value: string,
  interfaces: boolean | undefined,
  { files }: MachineView,
): Promise<RunningDrift> {
  const { key } = own;
  const expected = canonicalSysctlValue(value);
  const differs = ({ found }: RunningSetting): boolean => canonicalSysctlValue(found) !== expected;
  // Other overrides are often deliberate, such as loose rp_filter or accept_ra on an uplink.
  const coversInterfaces =
    interfaces ?? (isAllInterfacesKey(key) && key.endsWith('_redirects') && expected === '0');
  const overriding = coversInterfaces ? await overridingInterfaces(key, expected, files) : [];
  const wrong = differs(own) ? [own] : overriding;
  if (!coversInterfaces || wrong.length === 0) return { wrong, changed: wrong, keys: [key] };
  const inherited = interfaceKey(key, 'default');
  const found = words((await files.text(`/proc/sys/${sysctlPath(inherited)}`)) ?? value);
  const keys: [string, ...string[]] = [key, inherited, interfaceKey(key, '*')];
  // At boot, a pattern does not apply to a key that has its own line.
  for (const each of overriding) if (await bootSetting(each.key, files)) keys.push(each.key);
  return { wrong, changed: [own, { key: inherited, found }, ...overriding].filter(differs), keys };
}

function setCommands(key: string, settings: readonly RunningSetting[], value: string): Change[] {
  const [first] = settings;
  if (first === undefined) return [];
  // An interface may disappear at any time.
  const command = ['sysctl', ...(settings.length > 1 ? ['-e'] : []), '-w'];
  return [
    {
      is: 'command',
      object: `sysctl ${key}`,
      words: [...command, ...settings.map((each) => `${each.key}=${value}`)],
      back: [...command, ...settings.map((each) => `${each.key}=${each.found}`)],
      probe: { is: 'sysctl', name: first.key },
      timeoutMs: SET_MS,
    },
  ];
}

async function persistenceFinding(
  [key, ...others]: RunningDrift['keys'],
  value: string,
  machine: MachineView,
): Promise<Finding> {
  const expected = canonicalSysctlValue(value);
  const atBoot = await bootSetting(key, machine.files);
  if (atBoot?.path === FILE) machine.requireLabel?.(FILE);
  if (atBoot?.value !== expected || others.length > 0) {
    const edit = await textFinding({ file: FILE }, machine, (text) =>
      [key, ...others].reduce((edited, each) => withSetting(edited, each, value), text),
    );
    const parent = await directory.inspect({ directory: posix.dirname(FILE) }, machine);
    if (edit.changes.length > 0) return { ...edit, changes: [...parent.changes, ...edit.changes] };
  }
  // systemd does not read this file, but `sysctl --system` applies it last.
  const atReload = await settingIn('/etc/sysctl.conf', key, machine.files);
  const override = [atBoot, atReload].find((each) => each !== undefined && each.value !== expected);
  if (override === undefined) return COMPLIANT;
  return manualFinding([{ what: `${key} in ${override.path}`, expected, found: override.value }]);
}

/** The kernel puts tabs between numbers. */
function words(value: string): string {
  return value.trim().split(/\s+/).join(' ');
}

function withSetting(text: string, key: string, value: string): string {
  const lines = linesOf(text);
  const isKey = (line: string) => assignedValue(line, key) !== undefined;
  const wanted = `${key} = ${value}`;
  if (lines.filter(isKey).join('\n') === wanted) return text;
  return joinLines([...lines.filter((line) => !isKey(line)), wanted]);
}
