/** The new connections that a rule such as `tcp dport 22 accept` is meant to admit. */
export interface PortOpening {
  readonly protocols: readonly string[];
  /** Each is a number or a range such as `60000-61000`. Empty if they are in a named set. */
  readonly ports: readonly string[];
  /** Addresses or subnets. Empty for any client. */
  readonly sources: readonly string[];
  /** Empty for any interface. */
  readonly interfaces: readonly string[];
  readonly isIpv6: boolean;
  /** The rule has further conditions, so it admits less than the other fields describe. */
  readonly isNarrower: boolean;
}

/** One value or an anonymous set, as nft lists it. */
export const VALUE = String.raw`(?:\{[^}]*\}|\S+)`;

/** Statements that let an ordinary connection continue. */
const NEUTRAL =
  /\b(?:counter(?: name \S+)?|log(?: (?:prefix "[^"]*"|(?:level|group|flags) \S+))*|limit rate \d\S*(?: burst \d+ \w+)?)(?= |$)/g;

export function withoutNeutralStatements(rule: string): string {
  return rule.replace(NEUTRAL, '').replace(/ +/g, ' ').trim();
}

export function membersOf(value: string): string[] {
  return value.match(/[^\s{},"]+/g) ?? [];
}

/**
 * @param effect a rule in nft's normal form
 * @returns `undefined` unless it accepts new connections to ports
 */
export function portOpeningOf(effect: string, family: string): PortOpening | undefined {
  let rest = withoutNeutralStatements(effect);
  const take = (key: string, member: RegExp): string[] => {
    const [match = '', value = ''] = new RegExp(`\\b${key} (${VALUE}) `).exec(rest) ?? [];
    const members = membersOf(value);
    if (!members.every((each) => member.test(each))) return [];
    rest = rest.replace(match, '');
    return members;
  };
  const [, header] = /\b(tcp|udp|th) dport (?!!= )/.exec(rest) ?? [];
  if (header === undefined || !rest.endsWith(' accept')) return undefined;
  const states = take('ct state', /^[a-z]+$/);
  if (states.length > 0 && !states.includes('new')) return undefined;
  const isIpv6 = family === 'ip6' || /\b(?:ip6|ipv6)\b/.test(rest);
  take('meta nfproto', /^ipv[46]$/);
  const listed = take('(?:meta l4proto|ip protocol)', /^(?:tcp|udp)$/);
  const either = listed.length > 0 ? listed : ['tcp', 'udp'];
  return {
    protocols: header === 'th' ? either : [header],
    ports: take(`${header} dport`, /^\d+(?:-\d+)?$/),
    sources: take('ip6? saddr', /^[\da-f.:]+(?:\/\d+)?$/),
    interfaces: take('iifname', /^[\w.-]+$/),
    isIpv6,
    isNarrower: rest !== 'accept',
  };
}
