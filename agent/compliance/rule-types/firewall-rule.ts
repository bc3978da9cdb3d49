import { createHash } from 'node:crypto';
import { z } from 'zod';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { present, yesOrNo } from '../definitions/parameter-schemas';
import { linesOf } from '../inspection/text-finding';
import type { Change } from '../planning/change';

const COMMAND_MS = 10_000;
const MARK_LENGTH = 12;
const word = z.string().regex(/^[A-Za-z_][\w-]{0,63}$/, 'expected a name such as input');

export const firewallRule = defineRuleType({
  name: 'firewall-rule',
  summary: 'Manages an nftables rule. Reapplied on the first run after a reboot.',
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
      .describe('In nft(8) format, such as tcp dport 22 accept.'),
    first: yesOrNo.default(false).describe('Insert first instead of appending.'),
    present,
  }),
  async inspect({ family, table, chain, rule, first, present }, machine) {
    const place = [family, table, chain];
    const text = await machine.firewallChain(place);
    const what = `rule in chain ${place.join(' ')}`;
    if (text === undefined) {
      if (!present) return COMPLIANT;
      const differences = [{ what, expected: rule, found: 'no such chain' }];
      return { differences, changes: [], remark: 'this rule does not create chains' };
    }
    // nft rewrites rules, such as to `dport ssh`, so added rules are identified by a marker.
    const mark = `opsbro-${createHash('sha256').update(rule).digest('hex').slice(0, MARK_LENGTH)}`;
    const found = rulesOf(text).filter(
      ({ words }) => effectOf(words) === effectOf(rule) || words.includes(`"${mark}"`),
    );
    if (found.length > 0 === present) return COMPLIANT;
    const commands = present
      ? [['nft', first ? 'insert' : 'add', 'rule', ...place, `${rule} comment "${mark}"`]]
      : found.map(({ handle }) => ['nft', 'delete', 'rule', ...place, 'handle', handle]);
    const [expected, has] = present ? [rule, 'no such rule'] : ['no such rule', rule];
    return {
      differences: [{ what, expected, found: has }],
      changes: commands.map((words): Change => {
        return {
          is: 'command',
          object: `firewall ${place.join(' ')}`,
          words,
          timeoutMs: COMMAND_MS,
        };
      }),
    };
  },
});

/** Omits the comment, extra spaces and a counter before a verdict, which do not affect packets. */
function effectOf(rule: string): string {
  const effect = rule
    .trim()
    .replace(/ comment "[^"]*"$/, '')
    .replace(/"[^"]*"|\s+/g, (part) => (part.startsWith('"') ? part : ' '));
  return effect
    .replace(/\bcounter packets \d+ bytes \d+/, 'counter')
    .replace(/(?<=^| )counter (?=(?:accept|drop|reject|jump|goto|return)\b)/, '');
}

function rulesOf(text: string): { readonly words: string; readonly handle: string }[] {
  return linesOf(text).flatMap((line) => {
    const [, words, handle] = /^\s*(.*?) # handle (\d+)$/.exec(line) ?? [];
    return words === undefined || handle === undefined ? [] : [{ words, handle }];
  });
}
