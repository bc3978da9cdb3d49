import type { Network } from './network';
import { must, run } from './run';

interface Place {
  readonly namespace: string;
  readonly address: string;
}

/** A namespace on the network that routes to a subnet of its own. */
export interface Router extends AsyncDisposable {
  readonly address: string;
  /** @returns a new host behind the router */
  addHost(): Promise<Place>;
  /** Gives a host on the network a route to the subnet. This machine already has one. */
  announceTo(namespace: string): Promise<void>;
  /** Connects or disconnects its uplink. */
  setUp(isUp: boolean): Promise<void>;
}

export async function openRouter(network: Network): Promise<Router> {
  const { namespace, address } = await network.addHost();
  const prefix = address.replace(/^10\.231\.(\d+)\..*/, '10.232.$1');
  const route = ['route', 'add', `${prefix}.0/24`, 'via', address];
  const ip = (inside: string, line: string) => must('ip', '-n', inside, ...line.split(' '));
  const namespaces: string[] = [];
  await must('ip', 'netns', 'exec', namespace, 'sysctl', '-qw', 'net.ipv4.ip_forward=1');
  await ip(namespace, 'link add lan type bridge');
  await ip(namespace, `address add ${prefix}.1/24 dev lan`);
  await ip(namespace, 'link set lan up');
  // Removed together with the network's bridge.
  await must('ip', ...route);
  return {
    address,
    async addHost() {
      const number = 10 + namespaces.length;
      const host = `${namespace}-${number}`;
      await run('ip', ['netns', 'delete', host]);
      await must('ip', 'netns', 'add', host);
      namespaces.push(host);
      await ip(namespace, `link add port${number} type veth peer name eth0 netns ${host}`);
      await ip(namespace, `link set port${number} master lan up`);
      await ip(host, `address add ${prefix}.${number}/24 dev eth0`);
      await ip(host, 'link set eth0 up');
      await ip(host, 'link set lo up');
      await ip(host, `route add ${network.address.replace(/1$/, '0')}/24 via ${prefix}.1`);
      return { namespace: host, address: `${prefix}.${number}` };
    },
    async announceTo(other) {
      await must('ip', '-n', other, ...route);
    },
    async setUp(isUp) {
      await must('ip', 'link', 'set', namespace, isUp ? 'up' : 'down');
    },
    async [Symbol.asyncDispose]() {
      for (const host of namespaces) await run('ip', ['netns', 'delete', host]);
    },
  };
}
