import { formatPlural } from '@/common/base/format';
import type { Difference } from './compliance';

/** The wording for differences whose `what` matches. `name` is the first captured group. */
type Form = readonly [
  what: RegExp,
  words: (name: string, difference: Difference) => string | undefined,
];

const NAMED_MAX = 2;

/** The first form that returns a text applies. */
const FORMS: readonly Form[] = [
  [
    /^account of user (.+)/,
    by({ locked: 'locked the account', 'not locked': 'unlocked the account' }),
  ],
  [/^user (.+)/, by({ 'a user': 'created the account', nothing: 'removed the account' })],
  [/^sessions of user (.+)/, (name) => `ended the sessions of ${name}`],
  [/^group (.+)/, by({ 'a group': 'created the group', nothing: 'removed the group' })],
  [/^package (.+)/, packageText],
  [
    /^state of service (.+)/,
    by({ active: 'started the service', inactive: 'stopped the service' }),
  ],
  [
    /^startup mode of service (.+)/,
    by({ enabled: 'enabled the service', disabled: 'disabled the service' }),
  ],
  [
    /^kernel module (.+)/,
    by({ loaded: 'loaded the kernel module', 'not loaded': 'unloaded the kernel module' }),
  ],
  [/^(port .+ in \S+)$/, by({ open: 'opened' })],
  [/^probe (.+)/, (name) => `ran the command that the probe ${name} called for`],
  [
    /^(.+) of the running kernel$/,
    (key, { expected }) => `set the kernel parameter ${key} to ${expected}`,
  ],
  [/^line \d+ of (.+)/, lineText],
  [
    /^rule (in chain .+)/,
    (chain, { expected, found }) =>
      isAbsence(expected)
        ? `removed the firewall rule "${found}" ${chain}`
        : `set the firewall rule "${expected}" ${chain}`,
  ],
  [/^(?:md5|sha-?\d+) of (.+)/i, (path) => `downloaded ${path}`],
  [/^HKLM\\(.+)/, registryText],
  [
    /^(route to .+)/,
    (route, { expected }) => (isAbsence(expected) ? `removed the ${route}` : `set the ${route}`),
  ],
  [
    /^(.+)/s,
    by({
      completed: 'completed',
      'a directory': 'created the directory',
      'only listed keys': 'removed unlisted SSH keys from',
    }),
  ],
  [/^(.+)/s, pathText],
  [
    /^((?:[\w-]+ ){1,3}of .+)/,
    (what, { expected }) =>
      isAbsence(expected) ? `removed the ${what}` : `set the ${what} to ${expected}`,
  ],
];

/**
 * What a successful remediation did, as in `Locked the account leaver`.
 * @param differences found before it, at least one
 */
export function remediationText(differences: readonly Difference[]): string {
  const all = [...new Set(differences.map(actionText))];
  const more = all.length - NAMED_MAX;
  const text =
    more > 0
      ? `${all.slice(0, NAMED_MAX).join(', ')} and made ${formatPlural(more, 'more change')}`
      : all.join(' and ');
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function actionText(difference: Difference): string {
  for (const [pattern, words] of FORMS) {
    const name = pattern.exec(difference.what)?.[1];
    const text = name === undefined ? undefined : words(name, difference);
    if (text !== undefined) return text;
  }
  const { what, expected, found } = difference;
  if (isAbsence(expected)) return `removed ${what}`;
  return found === 'nothing' ? `created ${what}` : `updated ${what}`;
}

/** Selects the verb by the expected value. */
function by(verbs: Readonly<Record<string, string>>): Form[1] {
  return (name, { expected }) =>
    Object.hasOwn(verbs, expected) ? `${verbs[expected]} ${name}` : undefined;
}

function isAbsence(value: string): boolean {
  return /^(?:nothing|none|no such rule|no value)$|^none /.test(value);
}

function packageText(name: string, { expected, found }: Difference): string {
  if (expected === 'not installed') return `removed the package ${name}`;
  if (!found.startsWith('installed, ')) return `installed the package ${name}`;
  const isUpgrade = expected.endsWith(' or newer') || expected.startsWith('the latest');
  return isUpgrade ? `upgraded the package ${name}` : `installed version ${expected} of ${name}`;
}

/** Only the first difference of a file is reported, and the content of a private one is not. */
function lineText(path: string, { expected }: Difference): string {
  return expected.startsWith('"') ? `wrote ${expected} to ${path}` : `updated ${path}`;
}

function registryText(path: string, { expected }: Difference): string {
  const value = `the registry value HKLM\\${path}`;
  return isAbsence(expected) ? `removed ${value}` : `set ${value} to ${expected}`;
}

function pathText(path: string, { expected, found }: Difference): string | undefined {
  const [, kind, source] = /^(a link to|a copy of|extracted from) (.+)/s.exec(expected) ?? [];
  if (kind === 'a link to') return `linked ${path} to ${source}`;
  if (kind === 'a copy of') return `copied ${source} to ${path}`;
  if (kind === 'extracted from') return `extracted ${source}`;
  if (expected === 'not mounted') return `unmounted ${path}`;
  if (found === 'not mounted') return `mounted ${path}`;
  return expected.startsWith('mounted') ? `remounted ${path}` : undefined;
}

/** The sentences of `differenceText`, each with the values that it does not spell out. */
const WORDINGS: readonly (readonly [RegExp, Partial<Difference>])[] = [
  [/^(?<what>.+?): expected (?<expected>.+?), found (?<found>.*)$/s, {}],
  [/^(?<what>.+?) (?:is forbidden by|differs from) the rule/s, {}],
  [/^(?<what>user .+) does not exist$/, { expected: 'a user', found: 'nothing' }],
  [/^(?<what>.+) does not exist$/s, { found: 'nothing' }],
  [/^(?<what>.+) exists, but should not$/s, { expected: 'nothing' }],
  [/^(?<what>.+?) is (?<found>.+), but should be (?<expected>.+)$/s, {}],
  [/^(?<what>.+?) is (?<found>.+), but should not be$/s, {}],
  [/^(?<what>.+) is (?<found>not (?<expected>\w+))$/s, {}],
];

/** The differences in the text of a rule event, which agents report without them. */
export function parseDifferences(text: string): Difference[] {
  return text.split('; ').flatMap((part) => {
    const [pattern, implied] = WORDINGS.find(([one]) => one.test(part)) ?? [];
    const values: Partial<Difference> = { ...pattern?.exec(part)?.groups, ...implied };
    const { what, found = '', expected = `not ${found}` } = values;
    return what === undefined ? [] : [{ what, expected, found }];
  });
}
