import { createHash } from 'node:crypto';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  deferredFinding,
  defineRuleType,
  type Finding,
  manualFinding,
  unverifiedFinding,
} from '../definitions/define-rule-type';
import { present, yesOrNo } from '../definitions/parameter-schemas';
import { managedPortsFinding } from '../inspection/firewalls/managed-ports';
import { portOpeningOf } from '../inspection/firewalls/port-opening';
import type { MachineView } from '../inspection/machine-view';
import {
  effectOf,
  hasMissingReference,
  isFinal,
  isReachable,
  type ListedRule,
  type NormalForm,
  normalFormOf,
  rulesOf,
  type Traffic,
} from '../inspection/nft-rules';
import { readTableOutline, type TableOutline } from '../inspection/nft-table';
import type { Change } from '../planning/change';

const COMMAND_MS = 10_000;
const MARK_LENGTH = 12;
const NO_OUTLINE: TableOutline = {
  isDormant: false,
  isOwned: false,
  names: new Set(),
  hooked: [],
  inputs: [],
  verdicts: new Map(),
};
const word = z.string().regex(/^[A-Za-z_][\w-]{0,63}$/, 'expected a name such as input');

export const firewallRule = defineRuleType({
  name: 'firewall-rule',
  summary: 'Manages an nftables rule. Reapplied on the first run after a reboot.',
  proof:
    'The running chain has a rule with the same nft normal form, or has none with present: false; comments and counters are ignored. A present rule precedes any unconditional verdict, its table is not dormant, and its chain has a hook or is reached from one. If it accepts incoming ports, an active firewalld or ufw admits them too; where they do, the default chain need not exist. This does not prove that a port is open or closed, because broader rules, the conditions of jumps and other chains also decide.',
  parameters: z.strictObject({
    family: z
      .enum(['inet', 'ip', 'ip6', 'arp', 'bridge', 'netdev'])
      .default('inet')
      .describe('Table family.'),
    table: word.default('filter').describe('Table name.'),
    chain: word.default('input').describe('Name of an existing chain.'),
    rule: z
      .string()
      .regex(
        /^(?!.*\bcomment\b)[^;\n\0#]{1,1024}$/,
        'expected one rule without a semicolon or comment',
      )
      .describe(
        'In nft(8) format, such as tcp dport 22 accept. Omit its comment, which the agent sets.',
      ),
    first: yesOrNo
      .default(false)
      .describe(
        'Insert first instead of appending. Required if the chain ends with an unconditional verdict, such as reject.',
      ),
    present,
  }),
  manages: ({ family, table, chain, rule, present }) =>
    valueClaims(`the rule "${rule.trim().replace(/\s+/g, ' ')}" in ${family} ${table} ${chain}`, {
      existence: present,
    }),
  async normalise(wanted, machine) {
    const place = [wanted.family, wanted.table, wanted.chain];
    const text = await machine.firewallChain(place);
    const normal =
      text === undefined ? undefined : await normalFormOf(wanted.rule, place, text, machine);
    return { ...wanted, rule: normal?.is === 'known' ? normal.effect : effectOf(wanted.rule) };
  },
  async inspect({ family, table, chain, rule, first, present }, machine) {
    const place = [family, table, chain];
    const text = await machine.firewallChain(place);
    const what = `rule in chain ${place.join(' ')}`;
    if (text === undefined) {
      if (!present) return COMPLIANT;
      const differences = [{ what, expected: rule, found: 'no such chain' }];
      const isDefault = place.join(' ') === 'inet filter input';
      const managed = isDefault ? await managerFinding(effectOf(rule), family, machine) : undefined;
      return insteadOfChange(managed, differences, 'this rule does not create chains');
    }
    const normal = await normalFormOf(rule, place, text, machine);
    const effect = normal.is === 'known' ? normal.effect : effectOf(rule);
    const mark = `opsbro-${createHash('sha256').update(rule).digest('hex').slice(0, MARK_LENGTH)}`;
    const comparison = { rule, place, what, normal, effect, mark, rules: rulesOf(text) };
    return present
      ? presentFinding(comparison, first, machine)
      : absentFinding(comparison, machine);
  },
});

interface Comparison {
  readonly rule: string;
  /** The family, table and chain. */
  readonly place: readonly string[];
  readonly what: string;
  readonly normal: NormalForm;
  readonly effect: string;
  /** The comment of a rule that the agent added. It identifies one without a normal form. */
  readonly mark: string;
  readonly rules: readonly ListedRule[];
}

async function presentFinding(
  comparison: Comparison,
  first: boolean,
  machine: MachineView,
): Promise<Finding> {
  const { rule, place, what, normal, effect, mark, rules } = comparison;
  const differing = (found: string) => [{ what, expected: rule, found }];
  const table = await readTableOutline(place, machine);
  const traffic = { effect, family: place[0] ?? '', table: 'reason' in table ? NO_OUTLINE : table };
  const marked = rules.find(({ text }) => text.includes(`"${mark}"`));
  const isWanted = (each: ListedRule): boolean =>
    each.effect === effect || (normal.is === 'unknown' && each === marked);
  const at = rules.findIndex(isWanted);
  const earlier = at === -1 ? rules : rules.slice(0, at);
  const final = earlier.find((each) => isFinal(each.effect, traffic));
  if (at !== -1 && final === undefined) return reachFinding(comparison, table, machine);
  if (marked !== undefined && !isWanted(marked))
    return manualFinding(
      differing(marked.text),
      `the rule that OpsBro added was edited; delete handle ${marked.handle}`,
    );
  const differences = differing(at === -1 ? 'no such rule' : 'an unreachable rule');
  if (traffic.table.isOwned) return ownedFinding(place, traffic, differences, machine);
  // Inserting it earlier could open a port that has been closed so far.
  if (final !== undefined && !first)
    return manualFinding(
      differences,
      `a rule after "${final.effect}" never matches; set first: true to insert it at the start of the chain`,
    );
  const add = command(first ? 'insert' : 'add', place, `${rule} comment "${mark}"`);
  return { differences, changes: [add] };
}

/** A pack usually fills a chain before it adds the jump to it. */
async function reachFinding(
  { rule, place, what, effect }: Comparison,
  table: TableOutline | { readonly reason: string },
  machine: MachineView,
): Promise<Finding> {
  if ('reason' in table) return unverifiedFinding(`that packets reach the ${what}`, table.reason);
  const [family = '', , chain = ''] = place;
  const differing = (found: string) => [{ what, expected: rule, found }];
  if (table.isDormant)
    return deferredFinding(differing('a dormant table'), "remove the table's dormant flag");
  if (isIncoming(chain, { effect, family, table }))
    return (await managerFinding(effect, family, machine)) ?? COMPLIANT;
  if (isReachable(chain, { effect, family, table })) return COMPLIANT;
  return deferredFinding(
    differing('an unreachable chain'),
    `add "jump ${chain}" to a chain with a hook, before any unconditional verdict`,
  );
}

async function ownedFinding(
  [family = '', table = '', chain = '']: readonly string[],
  traffic: Traffic,
  differences: Finding['differences'],
  machine: MachineView,
): Promise<Finding> {
  if (table !== 'firewalld')
    return manualFinding(differences, 'only the program that created this table can change it');
  const managed = isIncoming(chain, traffic)
    ? await managerFinding(traffic.effect, family, machine)
    : undefined;
  const remark = 'only firewalld can change this table; use firewall-cmd';
  return insteadOfChange(managed, differences, remark);
}

function isIncoming(chain: string, traffic: Traffic): boolean {
  const table = { ...traffic.table, hooked: traffic.table.inputs };
  return isReachable(chain, { ...traffic, table });
}

/** @returns `undefined` unless the rule opens ports, and firewalld or ufw is active */
async function managerFinding(
  effect: string,
  family: string,
  machine: MachineView,
): Promise<Finding | undefined> {
  const opening = ['inet', 'ip', 'ip6'].includes(family) && portOpeningOf(effect, family);
  return opening ? managedPortsFinding(opening, machine) : undefined;
}

/** A rule that cannot be added is compliant only if firewalld or ufw is known to admit its ports. */
function insteadOfChange(
  managed: Finding | undefined,
  differences: Finding['differences'],
  remark: string,
): Finding {
  if (managed === undefined) return manualFinding(differences, remark);
  if (managed.differences.length > 0) return manualFinding(managed.differences, managed.remark);
  return managed.doubt ? manualFinding(differences, `${remark}; ${managed.doubt}`) : COMPLIANT;
}

async function absentFinding(
  { rule, place, what, normal, effect, mark, rules }: Comparison,
  machine: MachineView,
): Promise<Finding> {
  const found = rules.filter((each) => each.effect === effect || each.text.includes(`"${mark}"`));
  if (found.length > 0)
    return {
      differences: [{ what, expected: 'no such rule', found: rule }],
      changes: found.map(({ handle }) => command('delete', place, 'handle', handle)),
    };
  if (normal.is === 'known') return COMPLIANT;
  const table = await readTableOutline(place, machine);
  if (!('reason' in table) && hasMissingReference(rule, table)) return COMPLIANT;
  const message = `cannot verify that the ${what} is absent, because nft cannot load it: ${normal.reason}`;
  throw new AppError('INVALID', message);
}

function command(verb: string, place: readonly string[], ...rest: string[]): Change {
  const words = ['nft', verb, 'rule', ...place, ...rest];
  return { is: 'command', object: `firewall ${place.join(' ')}`, words, timeoutMs: COMMAND_MS };
}
