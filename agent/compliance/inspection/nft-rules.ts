import type { MachineView } from './machine-view';
import { type AskOptions, failureOf } from './program-answers';
import { linesOf } from './text-finding';

export interface ListedRule {
  readonly text: string;
  /** Equal for rules that treat packets in the same way. */
  readonly effect: string;
  readonly handle: string;
}

export type NormalForm =
  | { readonly is: 'known'; readonly effect: string; readonly isTableDormant: boolean }
  | { readonly is: 'unknown'; readonly reason: string };

/** A failure is not cached, so an activated table is noticed at once. */
const DORMANT = 3;

/**
 * Lists a rule from a temporary network namespace. The namespace gets the table's sets, objects and
 * empty chains, without anything that needs one of the host's interfaces.
 */
const NORMAL_FORM = String.raw`table=$(nft --stateless --terse list table "$1" "$2") || exit 1
printf '%s\n' "$table" |
  sed -e '/^	chain /,/^	}/{/^		/d;}' -e '/^	flags /d' -e '/^		devices = /d' \
    -e '/^		type/{s/iface_index/ifname/g;s/\([io]if\)\b/\1name/g;}' |
  unshare --net sh -ec 'nft -f -; nft "add rule $1 $2"; nft --stateless --handle "list chain $1"' \
    sh "$1 $2 $3" "$4" || exit 1
! printf '%s\n' "$table" | grep -q '^	flags .*dormant' || exit ${DORMANT}`;

/** A match that can change places with its neighbours. */
const LEADING_MATCH =
  /^(?:(?:ip6?|tcp|udp|th|icmp|icmpv6|ct|meta|ether) [\w-]+|[io]ifname) (?:!= )?(?:\{[^}]*\}|"[^"]*"|[^\s{.]\S*) /;
const LOG = /^log(?: (?:prefix "[^"]*"|(?:level|group|snaplen|queue-threshold|flags) \S+))* /;
const MAY_RETURN = /\b(?:return|goto|vmap)\b/;
const FINAL = /^(?:accept|drop|return|goto \S+|reject(?: with (\S+) .*)?)$/;

/**
 * Asks nft how it lists a rule, without changing the host's ruleset.
 * @param place the family, table and chain
 * @param chainText the chain's current listing
 */
export async function normalFormOf(
  rule: string,
  place: readonly string[],
  chainText: string,
  { ask }: MachineView,
): Promise<NormalForm> {
  const named = withInterfaceNames(rule);
  if (/\b[io]ifname[\s!={]+(?:[^{}]*,\s*)?\d+\b/.test(named) && /\b[io]if\b/.test(rule))
    return { is: 'unknown', reason: 'use interface names instead of indexes' };
  const words = ['sh', '-c', NORMAL_FORM, 'sh', ...place, named];
  const exit = await ask(words, { inputs: chainText, isPrivileged: true });
  if (exit.is === 'failed' || ![0, DORMANT].includes(exit.code))
    return { is: 'unknown', reason: failureOf(exit) };
  const [listed] = rulesOf(exit.stdout);
  return listed === undefined
    ? { is: 'unknown', reason: 'nft listed no rule' }
    : { is: 'known', effect: listed.effect, isTableDormant: exit.code === DORMANT };
}

/** @param chainText the output of `nft --stateless --handle list chain` */
export function rulesOf(chainText: string): ListedRule[] {
  return linesOf(chainText).flatMap((line) => {
    const [, text, handle] = /^\t\t(\S.*) # handle (\d+)$/.exec(line) ?? [];
    return text && handle ? [{ text, effect: effectOf(text), handle }] : [];
  });
}

/** Omits the comment, counters and the order of matches and set elements. */
export function effectOf(rule: string): string {
  let rest = withInterfaceNames(rule)
    .replace(/"[^"]*"|\s+/g, (part) => (part.startsWith('"') ? part : ' '))
    .replace(/ comment "[^"]*"|("[^"]*")/g, '$1')
    .replace(/("[^"]*")|(?<!\S)counter(?: packets \d+ bytes \d+)?(?: (?!name )|$)/g, '$1')
    .replace(/\{ ([^{}]*) \}/g, (_, list: string) => `{ ${list.split(', ').sort().join(', ')} }`)
    .replace(/(?<=\bct state )(?:\{ [a-z, ]+ \}|[a-z]+(?:,[a-z]+)+)/, (states) =>
      (states.match(/[a-z]+/g) ?? []).sort().join(),
    )
    .trim();
  const matches: string[] = [];
  for (let match = LEADING_MATCH.exec(rest); match !== null; match = LEADING_MATCH.exec(rest)) {
    matches.push(match[0]);
    rest = rest.slice(match[0].length);
  }
  return `${matches.sort().join('')}${rest}`;
}

/**
 * The first rule that ends the chain for every packet that a later rule is meant for.
 * @param place the family, table and chain of `rules`
 */
export async function finalRule(
  rules: readonly ListedRule[],
  laterEffect: string,
  [family = '', table = '']: readonly string[],
  { ask }: MachineView,
): Promise<ListedRule | undefined> {
  const neverReturns = async (chain: string, options: AskOptions): Promise<boolean> => {
    const list = ['nft', '--stateless', '--handle', 'list', 'chain', family, table, chain];
    const exit = await ask(list, { ...options, isPrivileged: true });
    const end = rulesOf(exit.is === 'ended' ? exit.stdout : '').find(
      (each) => MAY_RETURN.test(each.effect) || hides(each, laterEffect, family),
    );
    return end !== undefined && !MAY_RETURN.test(end.effect);
  };
  const cached = { inputs: rules.map(({ text }) => text).join('\n') };
  for (const rule of rules) {
    if (hides(rule, laterEffect, family)) return rule;
    const chain = /^jump ([\w.-]+)$/.exec(rule.effect.replace(LOG, ''))?.[1];
    // Drift is confirmed without the cache, so that it ends as soon as the other chain changes.
    if (chain && (await neverReturns(chain, cached)) && (await neverReturns(chain, {})))
      return rule;
  }
  return undefined;
}

function hides({ effect }: ListedRule, laterEffect: string, family: string): boolean {
  const verdict = FINAL.exec(effect.replace(LOG, ''));
  if (verdict === null) return false;
  // nft does not list the protocol match that a kind of reject implies.
  const [, reply] = verdict;
  if (reply === 'tcp') return /\btcp\b/.test(laterEffect);
  if (family === 'ip' || family === 'ip6') return true;
  const isForIpv6 = /\b(?:ip6|ipv6|icmpv6)\b/.test(laterEffect);
  return reply === 'icmp' ? !isForIpv6 : reply !== 'icmpv6' || isForIpv6;
}

/** `iif` needs the interface to exist, and `iifname` does not. */
function withInterfaceNames(rule: string): string {
  return rule.replace(
    /"[^"]*"|\bfib\s+\w+(?:\s*\.\s*\w+)*\s+\w+|(?<![\w@-])([io]if)(?![\w-])/g,
    (part, key?: string) => (key === undefined ? part : `${key}name`),
  );
}
