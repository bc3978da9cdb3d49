import type { MachineView } from './machine-view';
import type { TableOutline } from './nft-table';
import { failureOf } from './program-answers';
import { linesOf } from './text-finding';

export interface ListedRule {
  readonly text: string;
  /** Equal for rules that treat packets in the same way. */
  readonly effect: string;
  readonly handle: string;
}

export type NormalForm =
  | { readonly is: 'known'; readonly effect: string }
  | { readonly is: 'unknown'; readonly reason: string };

/**
 * Lists a rule from a temporary network namespace. The namespace gets the table's sets, objects and
 * empty chains, without anything that needs one of the host's interfaces.
 */
const NORMAL_FORM = String.raw`table=$(nft --stateless --terse list table "$1" "$2") || exit 1
printf '%s\n' "$table" |
  sed -e '/^	chain /,/^	}/{/^		/d;}' -e '/^	flags /d' -e '/^		devices = /d' \
    -e '/^		type/{s/iface_index/ifname/g;s/\([io]if\)\b/\1name/g;}' |
  unshare --net sh -ec 'nft -f -; nft "add rule $1 $2"; nft --stateless --handle "list chain $1"' \
    sh "$1 $2 $3" "$4"`;

/** A match that can change places with its neighbours. */
const LEADING_MATCH =
  /^(?:(?:ip6?|tcp|udp|th|icmp|icmpv6|ct|meta|ether) [\w-]+|[io]ifname) (?:!= )?(?:\{[^}]*\}|"[^"]*"|[^\s{.]\S*) /;
const LOG = /^log(?: (?:prefix "[^"]*"|(?:level|group|snaplen|queue-threshold|flags) \S+))* /;
const MAY_RETURN = /\b(?:return|goto|vmap)\b/;
const TARGET = /(?<=\b(?:jump|goto|vmap) )[^\s,{]+/g;
/** `@th,16,16` and the like are raw payloads. */
const REFERENCE = /(?<=\b(?:jump|goto)\s+|@(?!(?:ll|nh|th|ih)\s*,))[A-Za-z_][\w./-]*/g;
const OBJECT = /(?<=\b(?:counter|quota|limit|synproxy)\s+name\s+"?)[A-Za-z_][\w./-]*/g;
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
  if (exit.is === 'failed' || exit.code !== 0) return { is: 'unknown', reason: failureOf(exit) };
  const [listed] = rulesOf(exit.stdout);
  return listed === undefined
    ? { is: 'unknown', reason: 'nft listed no rule' }
    : { is: 'known', effect: listed.effect };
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

/** Whether a rule names a set, chain or object that the table lacks. nft cannot hold such a rule. */
export function hasMissingReference(rule: string, { names }: TableOutline): boolean {
  const plain = rule.replace(/(\bname\s+"[^"]*")|"[^"]*"/g, '$1 ');
  // In `counter name tcp dport map {…}`, an expression follows the keyword.
  const objects = /\bmap\b/.test(plain) ? [] : (plain.match(OBJECT) ?? []);
  return [...(plain.match(REFERENCE) ?? []), ...objects].some((name) => !names.has(name));
}

/** The packets that a rule is meant for, and the table that they pass. */
export interface Traffic {
  readonly effect: string;
  readonly family: string;
  readonly table: TableOutline;
}

/** Whether a rule ends its chain for all of the traffic. */
export function isFinal(effect: string, traffic: Traffic): boolean {
  if (hides(effect, traffic)) return true;
  const chain = /^jump (\S+)$/.exec(effect.replace(LOG, ''))?.[1] ?? '';
  // nft rejects loops of jumps.
  const end = (traffic.table.verdicts.get(chain) ?? [])
    .map(effectOf)
    .find((each) => MAY_RETURN.test(each) || isFinal(each, traffic));
  return end !== undefined && !MAY_RETURN.test(end);
}

/** Whether a chain has a hook, or a chain with a hook leads to it. */
export function isReachable(chain: string, traffic: Traffic): boolean {
  const reached = new Set(traffic.table.hooked);
  for (const name of reached) {
    for (const verdict of traffic.table.verdicts.get(name) ?? []) {
      for (const target of verdict.match(TARGET) ?? []) reached.add(target);
      if (isFinal(effectOf(verdict), traffic)) break;
    }
  }
  return reached.has(chain);
}

function hides(effect: string, { effect: laterEffect, family }: Traffic): boolean {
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
