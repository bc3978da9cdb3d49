import { BlockList, isIP } from 'node:net';
import { membersOf, VALUE, withoutNeutralStatements } from './port-opening';

/** The first packet of a connection to this host. */
export interface Packet {
  readonly protocol: string;
  readonly port: number;
  /** An address or subnet; `undefined` for a client that no rule names. */
  readonly source: string | undefined;
  readonly interfaceName: string;
  readonly isIpv6: boolean;
}

export interface Trace {
  readonly verdict: 'accepted' | 'blocked' | 'unknown';
  /** The rule that decides; empty for the chain's policy. */
  readonly rule: string;
  /** The chains that the packet entered, in order. */
  readonly chains: readonly string[];
}

/** The rules of each chain. A base chain starts with its hook and policy. */
export type Chains = ReadonlyMap<string, readonly string[]>;

/** @returns `undefined` if it depends on more than the packet */
type Matcher = (member: string, packet: Packet) => boolean | undefined;

const VERDICT = /(?:^| )(accept|drop|reject|return|(?:jump|goto) \S+)(?: with .*)?$/;
const FINAL_VERDICTS: Readonly<Record<string, Trace['verdict']>> = {
  accept: 'accepted',
  drop: 'blocked',
  reject: 'blocked',
  unknown: 'unknown',
};
const never: Matcher = () => false;

/** The matches that firewalld and ufw generate. */
const MATCHERS: Readonly<Record<string, Matcher>> = {
  'tcp dport': (ports, { protocol, port }) => protocol === 'tcp' && hasPort(ports, port),
  'udp dport': (ports, { protocol, port }) => protocol === 'udp' && hasPort(ports, port),
  'meta l4proto': (name, { protocol }) => name === protocol,
  'ip protocol': (name, { protocol }) => name === protocol,
  'meta nfproto': (name, { isIpv6 }) => (name === 'ipv6') === isIpv6,
  'ip saddr': hasSource,
  'ip6 saddr': hasSource,
  'ip daddr': (address) => (/^2(?:2[4-9]|3\d)\./.test(address) ? false : undefined),
  'ip6 daddr': (address) => (/^f(?:e80|f..):/.test(address) ? false : undefined),
  iifname: (name, { interfaceName }) =>
    name.endsWith('*') ? interfaceName.startsWith(name.slice(0, -1)) : name === interfaceName,
  'ct state': (state) => state === 'new',
  'fib daddr type': (type) => type === 'local',
  // `ufw limit` uses this module for clients that connect too often.
  'xt match': (name) => (name === 'recent' ? false : undefined),
  ...{ 'ct status': never, 'tcp sport': never, 'udp sport': never, 'ether saddr': never },
  ...{ 'icmp type': never, 'icmpv6 type': never, 'rt type': never },
};
const MATCH = new RegExp(`\\b(${Object.keys(MATCHERS).join('|')}) (!= )?(?!vmap )(${VALUE})`, 'g');

/** @param text the output of `nft --stateless list table` */
export function chainsOf(text: string): Chains {
  const chains = [...text.matchAll(/^\tchain (\S+) \{\n((?:\t\t.*\n)*)/gm)];
  return new Map(chains.map(([, name = '', rules = '']) => [name, rules.match(/\S.*/g) ?? []]));
}

/** Follows a packet from a base chain to its verdict. */
export function tracePacket(packet: Packet, base: string, all: Chains): Trace {
  const chains: string[] = [];
  const drops = all.get(base)?.some((line) => /^type .* policy drop;/.test(line));
  const policy = { verdict: drops ? 'blocked' : 'accepted', rule: '' } as const;
  return { ...(traceChain(base, packet, all, chains) ?? policy), chains };
}

/**
 * The recursion ends, because nft rejects loops of jumps.
 * @returns `undefined` if the packet returns from the chain
 */
function traceChain(
  chain: string,
  packet: Packet,
  all: Chains,
  entered: string[],
): Omit<Trace, 'chains'> | undefined {
  entered.push(chain);
  for (const rule of all.get(chain) ?? []) {
    const [action = '', target] = actionOf(rule, packet);
    const verdict = FINAL_VERDICTS[action];
    if (verdict !== undefined) return { verdict, rule };
    const trace = target === undefined ? undefined : traceChain(target, packet, all, entered);
    if (trace !== undefined || action === 'goto' || action === 'return') return trace;
  }
  return undefined;
}

/** What a rule does with the packet, such as `['jump', 'chain']`. Empty if nothing. */
function actionOf(rule: string, packet: Packet): string[] {
  const text = withoutNeutralStatements(rule).replace(/ comment ".*/, '');
  const [statement = '', action = ''] = VERDICT.exec(text) ?? [];
  if (statement === '' && !/\b(?:vmap|xt target "(?!LOG))/.test(text)) return [];
  const isMatch = matches(text.slice(0, text.length - statement.length), packet);
  if (isMatch === undefined) return ['unknown'];
  return isMatch ? action.split(' ') : [];
}

function matches(conditions: string, packet: Packet): boolean | undefined {
  const results = [...conditions.matchAll(MATCH)].map(([, key = '', not, value = '']) => {
    const isOtherFamily = /^ip6? /.test(key) && key.startsWith('ip6') !== packet.isIpv6;
    if (isOtherFamily) return false;
    const each = membersOf(value).map((member) => MATCHERS[key]?.(member, packet));
    if (each.includes(true)) return !not;
    return each.includes(undefined) ? undefined : Boolean(not);
  });
  if (results.includes(false)) return false;
  const isUnderstood = !results.includes(undefined) && conditions.replace(MATCH, '').trim() === '';
  return isUnderstood ? true : undefined;
}

export function hasPort(range: string, port: number): boolean | undefined {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
  return first === undefined ? undefined : Number(first) <= port && port <= Number(last);
}

/** Whether a subnet contains the whole source. */
function hasSource(subnet: string, { source, isIpv6 }: Packet): boolean | undefined {
  if (source === undefined) return subnet.endsWith('/0');
  const [family, bits] = isIpv6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  const [network = '', prefix = bits] = subnet.split('/');
  const [address = '', ownPrefix = bits] = source.split('/');
  if (isIP(network) === 0) return undefined;
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), family);
  return Number(prefix) <= Number(ownPrefix) && list.check(address, family);
}
