import { join } from 'node:path';
import { unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';
import { failureOf } from '../../inspection/program-answers';
import {
  differs,
  isKnown,
  type NetworkState,
  OWNED_BY_IPTABLES,
  type PreviousValues,
  type RunProgram,
  readNetworkState,
} from './network-state';

/** The kernel's network configuration. */
export interface HostNetwork {
  read(): Promise<NetworkState>;
  /** @returns why a key does not have its previous value afterwards, by key */
  restore(previous: PreviousValues): Promise<ReadonlyMap<string, string>>;
}

/** For a host whose network the agent cannot read. */
export const NO_NETWORK: HostNetwork = {
  read: async () => ({ values: {}, unread: [] }),
  restore: async () => new Map(),
};

const BUILT_IN_CHAINS: Readonly<Record<string, string>> = {
  filter: 'INPUT FORWARD OUTPUT',
  security: 'INPUT FORWARD OUTPUT',
  nat: 'PREROUTING INPUT OUTPUT POSTROUTING',
  mangle: 'PREROUTING INPUT FORWARD OUTPUT POSTROUTING',
  raw: 'PREROUTING OUTPUT',
};

/** Each stage can change what the later ones find. A second round covers the reverse. */
const STAGES = ['sysctl ', 'nft ', 'iptables ', 'ip6tables ', 'route '];
const ROUNDS = 2;

/** @param directory a private directory for the input of nft and iptables-restore */
export function hostNetwork(run: RunProgram, directory: string): HostNetwork {
  const read = (): Promise<NetworkState> => readNetworkState(run);
  const file = join(directory, 'network-restore');
  return {
    read,
    async restore(previous) {
      const errors = new Map<string, string>();
      let state = await read();
      const wanted = withInterfaceSettings(previous, state).toSorted(
        (a, b) => rankOf(a) - rankOf(b),
      );
      for (const stage of Array.from({ length: ROUNDS }, () => STAGES).flat()) {
        const due = wanted.filter(
          ([key, was]) => key.startsWith(stage) && differs(key, was, state),
        );
        for (const [key, was] of due) {
          const error = await restoreValue(key, was, file, run);
          if (error !== undefined) errors.set(key, error);
        }
        if (due.length > 0) state = await read();
      }
      const left = wanted.filter(([key, was]) => !isKnown(key, state) || differs(key, was, state));
      return new Map(left.map(([key]) => [key, errors.get(key) ?? 'the result is not confirmed']));
    },
  };
}

/** Such as `the firewall table inet filter`. */
export function networkKeyText(key: string): string {
  const [kind = '', ...words] = key.split(' ');
  if (kind === 'route') return `the route ${words.slice(1).join(' ')}`;
  if (kind === 'sysctl') return `the kernel setting ${words.join(' ').replace('/proc/sys/', '')}`;
  return `the ${kind === 'nft' ? 'firewall' : kind} table ${words.join(' ')}`;
}

/** Restoring `ip_forward` also sets each interface, including those that the change left alone. */
function withInterfaceSettings(
  previous: PreviousValues,
  { values }: NetworkState,
): [string, string | null][] {
  const isForwarding = (key: string): boolean => key.endsWith('/forwarding');
  const isNeeded = Object.keys(previous).some(isForwarding);
  const kept = Object.entries(values).filter(([key]) => isNeeded && isForwarding(key));
  return Object.entries({ ...Object.fromEntries(kept), ...previous });
}

/** New routes are removed first, and a gateway needs its route. Settings for all interfaces go first. */
function rankOf([key, previous]: [string, string | null]): number {
  if (key.startsWith('sysctl ')) return /\/(?:all\/|ip_forward$)/.test(key) ? 0 : 1;
  return previous === null ? 0 : 1 + Number(key.includes(' via '));
}

async function restoreValue(
  key: string,
  previous: string | null,
  file: string,
  run: RunProgram,
): Promise<string | undefined> {
  const { words, input } = commandOf(key, previous, file);
  try {
    if (input !== undefined) writeFileAtomic(file, input);
    const exit = await run(words);
    return exit.is === 'ended' && exit.code === 0 ? undefined : failureOf(exit);
  } catch (error) {
    return String(error);
  } finally {
    unlinkIfThere(file);
  }
}

function commandOf(
  key: string,
  previous: string | null,
  file: string,
): { readonly words: readonly string[]; readonly input?: string } {
  const [kind = '', first = '', ...rest] = key.split(' ');
  if (kind === 'route')
    return { words: ['ip', first, 'route', previous === null ? 'delete' : 'append', ...rest] };
  if (kind === 'sysctl')
    return { words: ['sh', '-c', 'printf "%s\\n" "$1" >"$2"', 'sh', previous ?? '', first] };
  if (kind === 'nft') {
    const table = `table ${first} ${rest.join(' ')}`;
    const content = previous === OWNED_BY_IPTABLES ? '' : (previous ?? '');
    return { words: ['nft', '-f', file], input: `${table}\ndelete ${table}\n${content}\n` };
  }
  const policies = (BUILT_IN_CHAINS[first] ?? '')
    .split(' ')
    .map((chain) => `:${chain} ACCEPT [0:0]`);
  const input = `${previous ?? [`*${first}`, ...policies, 'COMMIT'].join('\n')}\n`;
  return { words: [`${kind}-restore`, '--wait', '5', file], input };
}
