// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { route } from '@/agent/compliance/rule-types/route';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const V4 = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
`;
const V6 = `fd000000000000000000000000000000 08 00000000000000000000000000000000 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003 eth0
`;
beforeEach(() => {
  machine.put('/proc/1/net/route', V4);
  machine.put('/proc/1/net/ipv6_route', V6);
  setMainTable('fd00::/8 via fe80::1 dev eth0 metric 1024 pref medium\n');
});

/** The answer of `ip -6 route show`. */
function setMainTable(stdout: string): void {
  machine.view.ask = async () => ({ is: 'ended', code: 0, stdout, stderr: '' });
}

test('an IPv6 route in another table does not count', async () => {
  setMainTable('');
  const { differences } = await machine.inspect(route, { to: 'fd00::/8', via: 'fe80::1' });
  expect(differences).toMatchObject([{ found: 'none' }]);
});

test.each([
  { to: '0.0.0.0/0', via: '192.0.2.1' },
  { to: '192.0.2.0/24', device: 'eth0' },
  { to: 'fd00::/8', via: 'fe80:0:0::1', device: 'eth0' },
  { to: '10.0.0.0/8', present: false },
])('a route matching the kernel table is compliant: %j', async (wanted) => {
  expect(await machine.inspect(route, wanted)).toEqual({ differences: [], changes: [] });
});

test('a different route is reported and replaced', async () => {
  const { differences, changes } = await machine.inspect(route, { to: 'fd00::/8', via: 'fe80::2' });
  expect(differences).toMatchObject([{ expected: 'via fe80::2', found: 'via fe80::1 dev eth0' }]);
  expect(changes).toMatchObject([
    { words: ['ip', '-6', 'route', 'replace', 'fd00::/8', 'via', 'fe80::2'] },
  ]);
  const gone = await machine.inspect(route, { to: '0.0.0.0/0', present: false });
  expect(gone.changes).toMatchObject([{ words: ['ip', '-4', 'route', 'delete', '0.0.0.0/0'] }]);
});

test('removing an unwanted route deletes no other route', async () => {
  const changesOf = async (via: string) =>
    (await machine.inspect(route, { to: '0.0.0.0/0', via, present: false })).changes;
  expect(await changesOf('192.0.2.254')).toEqual([]);
  expect(await changesOf('192.0.2.1')).toMatchObject([
    { words: ['ip', '-4', 'route', 'delete', '0.0.0.0/0', 'via', '192.0.2.1'] },
  ]);
});

test('a route that loses to a lower metric is reported, and nothing is rerouted', async () => {
  machine.put('/proc/1/net/route', `${V4}eth1\t00000000\t020200C0\t0003\t0\t0\t100\t00000000\n`);
  expect(await machine.inspect(route, { to: '0.0.0.0/0', via: '192.0.2.2' })).toMatchObject({
    differences: [{ found: 'via 192.0.2.1 dev eth0' }],
    changes: [],
  });
  expect((await machine.inspect(route, { to: '0.0.0.0/0', via: '192.0.2.1' })).differences).toEqual(
    [],
  );
});

test.each(['fd00::1/8', '192.0.2.7/24'])('host bits do not hide a route to %s', async (to) => {
  expect((await machine.inspect(route, { to, present: false })).differences).toHaveLength(1);
});
