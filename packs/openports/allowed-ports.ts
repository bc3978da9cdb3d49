export type OpenPort = {
  readonly address: string;
  readonly port: number;
  readonly process: string | null;
};

type Protocol = 'tcp' | 'udp';

interface Rule {
  readonly protocol: Protocol | undefined;
  /** A port range or a process name. */
  readonly what: { readonly from: number; readonly to: number } | string;
}

/** The ports that are expected to be open. */
export class AllowedPorts {
  readonly #rules: readonly Rule[];

  /** @throws {Error} naming the malformed entry */
  constructor(texts: readonly string[]) {
    this.#rules = texts.map(parseRule);
  }

  has(protocol: Protocol, { port, process }: OpenPort): boolean {
    return this.#rules.some((rule) => {
      if (rule.protocol !== undefined && rule.protocol !== protocol) return false;
      if (typeof rule.what === 'string') return rule.what === process;
      return port >= rule.what.from && port <= rule.what.to;
    });
  }
}

/** @param text such as `22`, `8000-8100`, `tcp/443`, `nginx`, `udp/dnsmasq` */
function parseRule(text: string): Rule {
  const [, protocol, what = ''] = /^(?:(tcp|udp)\/)?(\S+)$/.exec(text.trim()) ?? [];
  const [, from, to = from] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(what) ?? [];
  const isPort = from !== undefined && Number(from) <= Number(to) && Number(to) <= 65_535;
  if (isPort) return ruleOf(protocol, { from: Number(from), to: Number(to) });
  if (/^[A-Za-z_][^/\s]{0,63}$/.test(what)) return ruleOf(protocol, what);
  throw new Error(
    `Invalid entry ${JSON.stringify(text)} in openports.allowed: expected a port (22), a range (8000-8100), tcp/443, udp/53 or a process name.`,
  );
}

function ruleOf(protocol: string | undefined, what: Rule['what']): Rule {
  return { protocol: protocol === undefined ? undefined : (protocol as Protocol), what };
}

/** Whether the address is reachable only from this host. */
export function isLoopback(address: string): boolean {
  return /^(::ffff:)?127\./.test(address) || address === '::1';
}
