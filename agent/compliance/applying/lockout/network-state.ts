import type { PluginExit } from '@/agent/platform/plugin-process';

/**
 * The kernel's firewall tables, routes and network settings as their programs print them, by keys
 * such as `nft inet filter`, `iptables nat`, `route -4 default via 10.0.0.1 dev eth0` and
 * `sysctl /proc/sys/net/ipv4/ip_forward`.
 */
export interface NetworkState {
  readonly values: Readonly<Record<string, string>>;
  /** The prefixes of the keys that could not be read. */
  readonly unread: readonly string[];
}

/** The earlier value of each key that has changed; null if it did not exist. */
export type PreviousValues = Readonly<Record<string, string | null>>;

export type RunProgram = (words: readonly string[]) => Promise<PluginExit>;

/** A program's output is ignored from this size, because it may be incomplete. */
export const OUTPUT_BYTES_MAX = 16 * 1_024 * 1_024;

/** Replaces an nftables table that iptables owns. nft cannot load all of its rules again. */
export const OWNED_BY_IPTABLES = 'owned by iptables';

type Entries = [key: string, value: string][];

/** Unreadable files are write-only or unset. The excluded ones hold keys. */
const KERNEL_SETTINGS =
  "grep -rs '' /proc/sys/net/core /proc/sys/net/ipv4 /proc/sys/net/ipv6 /proc/sys/net/bridge | grep -Ev '_(key|secret):'";

const SOURCES: Readonly<Record<string, [readonly string[], (text: string) => Entries]>> = {
  nft: [['nft', '--stateless', 'list', 'ruleset'], nftTables],
  iptables: [['iptables-save'], iptablesTables],
  ip6tables: [['ip6tables-save'], iptablesTables],
  'route -4': [['ip', '-4', '-o', 'route', 'show', 'table', 'all'], routes],
  'route -6': [['ip', '-6', '-o', 'route', 'show', 'table', 'all'], routes],
  sysctl: [['sh', '-c', KERNEL_SETTINGS], kernelSettings],
};

export async function readNetworkState(run: RunProgram): Promise<NetworkState> {
  const values: Record<string, string> = {};
  const unread: string[] = [];
  const sources = Object.entries(SOURCES);
  const exits = await Promise.all(sources.map(([, [words]]) => run(words)));
  for (const [at, [prefix, [, parse]]] of sources.entries()) {
    const text = outputOf(exits[at]);
    if (text === undefined) unread.push(prefix);
    for (const [key, value] of entriesOf(prefix, text ?? '', parse)) values[key] = value;
  }
  return { values, unread };
}

/** The usual iptables stores its tables in nftables. Without rules, nft describes them completely. */
function entriesOf(prefix: string, text: string, parse: (text: string) => Entries): Entries {
  const family = { iptables: 'ip', ip6tables: 'ip6' }[prefix];
  const isInNft = family !== undefined && text.includes('(nf_tables)');
  return parse(text).flatMap(([key, value]): Entries => {
    const own: Entries = [[`${prefix} ${key}`, value]];
    if (!isInNft) return own;
    return /^-A /m.test(value) ? [...own, [`nft ${family} ${key}`, OWNED_BY_IPTABLES]] : [];
  });
}

/** A program that is not installed has set nothing. */
function outputOf(exit: PluginExit | undefined): string | undefined {
  if (exit?.is !== 'ended') return exit?.reason.includes('ENOENT') ? '' : undefined;
  const isComplete = exit.code === 0 && Buffer.byteLength(exit.stdout) < OUTPUT_BYTES_MAX;
  return isComplete ? exit.stdout : undefined;
}

/** The earlier values of what differs. */
export function changedValues(before: NetworkState, after: NetworkState): PreviousValues {
  const keys = new Set([...Object.keys(before.values), ...Object.keys(after.values)]);
  const changed = [...keys].filter(
    (key) => isKnown(key, before) && differs(key, before.values[key] ?? null, after),
  );
  return Object.fromEntries(changed.map((key) => [key, before.values[key] ?? null]));
}

export function isKnown(key: string, { unread }: NetworkState): boolean {
  return !unread.some((prefix) => key.startsWith(`${prefix} `));
}

/** Whether a key is known to have another value now. */
export function differs(key: string, previous: string | null, state: NetworkState): boolean {
  const current = state.values[key] ?? null;
  if (!isKnown(key, state)) return false;
  // The settings of an interface appear and disappear with it.
  if (previous === null || current === null)
    return previous !== current && !key.startsWith('sysctl ');
  return withoutTraffic(previous) !== withoutTraffic(current);
}

/** Packets add elements to dynamic sets, and timeouts remove them. */
function withoutTraffic(table: string): string {
  return table.replace(/^\t(?:set|map) [\s\S]*?^\t\}$/gm, (set) =>
    /^\t\t(?:flags .*(?:dynamic|timeout)|timeout )/m.test(set)
      ? set.replace(/^\t\telements = \{[^}]*\}\n/m, '')
      : set,
  );
}

function nftTables(text: string): Entries {
  return [...text.matchAll(/^table (\S+ \S+) \{[\s\S]*?^\}$/gm)].map(([table, name = '']) => [
    name,
    table,
  ]);
}

/** A table that accepts everything is the same as none. */
function iptablesTables(text: string): Entries {
  return [...text.matchAll(/^\*(\w+)\n[\s\S]*?^COMMIT$/gm)]
    .filter(([table]) => /^(?:-A |:\S+ (?!ACCEPT))/m.test(table))
    .map(([table, name = '']) => [name, table.replace(/^(:.*) \[\d+:\d+\]$/gm, '$1 [0:0]')]);
}

/** Omits the routes that follow from addresses or expire, and the flags that only report a state. */
function routes(text: string): Entries {
  return text
    .split('\n')
    .filter((line) => line !== '' && !/ (?:table local|proto ra|expires|cache)\b/.test(line))
    .map((line) => line.split(/[\s\\]+/))
    .map((words) =>
      words.filter((word) => !/^(?:linkdown|dead|(?:rt_)?(?:offload|trap)|)$/.test(word)),
    )
    .map((words) => [words.join(' '), '']);
}

/** An interface's name may contain a colon, but a setting's name does not. */
function kernelSettings(text: string): Entries {
  return [...text.matchAll(/^(\S*\/\w+):(.*)$/gm)].map(([, path = '', value = '']) => [
    path,
    value,
  ]);
}
