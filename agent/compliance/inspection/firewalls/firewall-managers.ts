import { readLinked } from '../../files/read-linked';
import type { MachineView } from '../machine-view';
import type { Packet } from './trace-packet';

/** A program that filters incoming connections in an nftables table of its own. */
export interface FirewallManager {
  readonly name: string;
  /** Exists where it is installed. */
  readonly sign: string;
  /** The family and name of its table. */
  table(isIpv6: boolean): readonly string[];
  /** The chain with the input hook. */
  readonly baseChain: string;
  /** Matches the names of the chains that incoming packets can enter. */
  readonly inputChains: string;
  /** Matches the name of a chain that only this program creates. */
  readonly ownChain: RegExp;
  /** Whether it should be filtering, although nft shows none of its chains. */
  isActive(machine: MachineView): Promise<boolean>;
  /**
   * The command that admits a blocked packet, also after a reboot.
   * @param ports a port or a range
   * @param chains the chains that the packet entered
   */
  allow(packet: Packet, ports: string, chains: readonly string[]): string;
  /** Makes the `allow` commands take effect. */
  readonly reload: readonly string[];
  /** The command that lists its rules. */
  readonly list: string;
}

const ZONE_CHAIN = /^filter_IN_(?!policy_)(.+)_allow$/;

export const FIREWALL_MANAGERS: readonly FirewallManager[] = [
  {
    name: 'firewalld',
    sign: '/etc/firewalld',
    table: () => ['inet', 'firewalld'],
    baseChain: 'filter_INPUT',
    inputChains: '^filter_IN',
    ownChain: /^filter_INPUT$/,
    isActive: async (machine) => (await machine.service('firewalld'))?.isRunning === true,
    allow({ protocol, source, isIpv6 }, ports, chains) {
      const zone = chains.flatMap((chain) => ZONE_CHAIN.exec(chain)?.[1] ?? []).at(-1);
      const rule = `rule family=ipv${isIpv6 ? 6 : 4} source address=${source} port port=${ports} protocol=${protocol} accept`;
      const option = source ? `--add-rich-rule='${rule}'` : `--add-port=${ports}/${protocol}`;
      return `firewall-cmd --permanent ${zone ? `--zone=${zone} ` : ''}${option}`;
    },
    reload: ['firewall-cmd --reload'],
    list: 'firewall-cmd --list-all-zones',
  },
  {
    name: 'ufw',
    sign: '/etc/ufw/ufw.conf',
    table: (isIpv6) => [isIpv6 ? 'ip6' : 'ip', 'filter'],
    baseChain: 'INPUT',
    inputChains: '',
    ownChain: /^ufw6?-user-input$/,
    isActive: async ({ files }) =>
      /^ENABLED=yes/m.test((await readLinked('/etc/ufw/ufw.conf', files)).text),
    allow: ({ protocol, source = 'any' }, ports) =>
      `ufw allow proto ${protocol} from ${source} to any port ${ports.replace('-', ':')}`,
    reload: [],
    list: 'ufw status numbered',
  },
];
