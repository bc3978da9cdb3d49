import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import {
  broadcastsOf,
  Discovery,
  type DiscoveryOptions,
} from '@/agent/cluster/transport/discovery';
import {
  DETECT_BYTES,
  decodeDiscovery,
  encodeDiscovery,
} from '@/agent/cluster/transport/discovery-message';
import { Keyring } from '@/agent/cluster/transport/keyring';
import { FakeClock } from '../../../support/fake-clock';
import { DISCOVERY_PORT, ringOf, TransportRig, ZONE } from './transport-rig';

const rigs: TransportRig[] = [];
afterEach(() => {
  for (const rig of rigs.splice(0)) rig.remove();
});

async function agent(keyring: Keyring, name: string): Promise<TransportRig> {
  const rig = await new TransportRig(keyring, 60 + rigs.length).start();
  rigs.push(rig);
  rig.open.discovery.announce(() => ({ name, zone: ZONE, isRelay: name === 'relay' }));
  return rig;
}

/** Each agent responds once a second; a busy host may need several rounds. */
function whoIsFoundBy({ open }: TransportRig) {
  const find = async () => {
    const found = await open.discovery.detect(300);
    return found.sort((one, other) => one.name.localeCompare(other.name));
  };
  return expect.poll(find, { timeout: 20_000, interval: 1_000 });
}

describe('agents of one network', () => {
  test('discover agents with the same key, and their names', { tags: ['loopback'] }, async () => {
    const asker = await agent(ringOf('k'), 'asker');
    const [web, relay] = [await agent(ringOf('k'), 'web'), await agent(ringOf('k'), 'relay')];
    const stranger = await agent(ringOf('x'), 'stranger');
    await whoIsFoundBy(asker).toEqual([
      { name: 'relay', zone: ZONE, isRelay: true, address: relay.address },
      { name: 'web', zone: ZONE, isRelay: false, address: web.address },
    ]);
    expect(stranger.open.counters.packetsOut).toBe(0);
    expect(stranger.dropped['unknown-key']).toBeGreaterThan(0);
  });

  test('that gossip on loopback listen only there', { tags: ['linux'] }, async () => {
    await agent(ringOf('k'), 'web');
    const port = DISCOVERY_PORT.toString(16).toUpperCase();
    const sockets = readFileSync('/proc/net/udp', 'utf8').matchAll(/^ *\d+: (\w+):(\w+)/gm);
    const addresses = [...sockets].filter((one) => one[2] === port).map((one) => one[1]);
    // 127.255.255.255, in the kernel's byte order.
    expect(addresses).toEqual(['FFFFFF7F']);
  });

  test('without a key find those of the same machine', { tags: ['loopback'] }, async () => {
    const asker = await agent(new Keyring(), 'asker');
    const web = await agent(new Keyring(), 'web');
    await whoIsFoundBy(asker).toEqual([
      { name: 'web', zone: ZONE, isRelay: false, address: web.address },
    ]);
  });
});

describe('a discovery request', () => {
  const sent: { bytes: number; host: string }[] = [];
  const options = (clock: FakeClock): DiscoveryOptions => ({
    clock,
    keyring: ringOf('k'),
    isSealed: true,
    zone: ZONE,
    port: 6768,
    send: (plaintext, { host }) => sent.push({ bytes: plaintext.length, host }),
    received: () => undefined,
  });
  const question = (nonce: number) => ({
    plaintext: Buffer.from(
      encodeDiscovery({ kind: 'detect', nonce: new Uint8Array(8).fill(nonce) }),
    ),
    seal: '',
    zone: ZONE,
  });
  const from = { host: '192.0.2.1', port: 6768 };

  test('gets a smaller response, once a second per search, up to a limit', async () => {
    const clock = new FakeClock();
    sent.length = 0;
    const discovery = new Discovery(options(clock));
    expect(discovery.datagram(question(1), from)).toBe(true);
    expect(sent).toEqual([]);
    discovery.announce(() => ({ name: '漢'.repeat(500), zone: 'z'.repeat(64), isRelay: false }));
    for (let copy = 0; copy < 5; copy++) discovery.datagram(question(1), from);
    expect(sent).toHaveLength(1);
    expect(sent[0]?.bytes).toBeLessThan(DETECT_BYTES);
    discovery.datagram(question(2), from);
    expect(sent).toHaveLength(2);
    for (let nonce = 0; nonce < 100; nonce++) discovery.datagram(question(nonce), from);
    expect(sent).toHaveLength(16);
    await clock.advance(1_000);
    discovery.datagram(question(1), from);
    expect(sent).toHaveLength(17);
  });

  test('is repeated every second until its timeout', async () => {
    const clock = new FakeClock();
    sent.length = 0;
    const search = new Discovery(options(clock)).detect(3_500);
    const each = sent.length;
    expect(each).toBeGreaterThan(1);
    await clock.advance(3_500);
    expect(await search).toEqual([]);
    expect(sent).toHaveLength(4 * each);
    await clock.advance(10_000);
    expect(sent).toHaveLength(4 * each);
  });

  test('reaches every host network, or only loopback without a key', () => {
    const lan = {
      address: '192.168.7.9',
      netmask: '255.255.254.0',
      family: 'IPv4',
      internal: false,
    };
    const own = { address: '127.0.0.1', netmask: '255.0.0.0', family: 'IPv4', internal: true };
    const six = { address: '::1', netmask: 'ffff::', family: 'IPv6', internal: true };
    expect(broadcastsOf([lan, own, six], true)).toEqual(['192.168.7.255', '127.255.255.255']);
    expect(broadcastsOf([lan, own, six], false)).toEqual(['127.255.255.255']);
  });
});

test('an overlong name is rejected without throwing', () => {
  const answer = {
    kind: 'detected',
    nonce: new Uint8Array(8),
    name: 'x',
    zone: 'y',
    isRelay: true,
  } as const;
  const bytes = encodeDiscovery(answer);
  expect(decodeDiscovery(bytes)).toEqual(answer);
  const long = Buffer.concat([
    bytes.subarray(0, 9),
    Buffer.of(65),
    Buffer.alloc(65, 'x'),
    Buffer.of(0, 0),
  ]);
  expect(decodeDiscovery(long)).toBeUndefined();
});
