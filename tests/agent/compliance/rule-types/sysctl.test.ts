// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { sysctl } from '@/agent/compliance/rule-types/sysctl';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const FILE = '/etc/sysctl.d/zz-opsbro.conf';
const wanted = { key: 'net.ipv4.ip_local_port_range', value: '1024 65000' };

test('both the runtime and the persistent value are checked', async () => {
  machine.put('/proc/sys/net/ipv4/ip_local_port_range', '32768\t60999\n');
  machine.put(FILE, 'vm.swappiness = 1\nnet.ipv4.ip_local_port_range=1 2\n');
  const { differences, changes } = await machine.inspect(sysctl, wanted);
  expect(differences.map(({ found }) => found)).toEqual([
    '32768 60999',
    '"net.ipv4.ip_local_port_range=1 2"',
  ]);
  expect(changes).toMatchObject([
    { content: 'vm.swappiness = 1\nnet.ipv4.ip_local_port_range = 1024 65000\n' },
    { words: ['sysctl', '-w', 'net.ipv4.ip_local_port_range=1024 65000'] },
  ]);
});

test('a compliant setting is unchanged', async () => {
  machine.put('/proc/sys/net/ipv4/ip_local_port_range', '1024\t65000\n');
  machine.put(FILE, 'net.ipv4.ip_local_port_range = 1024 65000\n');
  expect(await machine.inspect(sysctl, wanted)).toEqual({ differences: [], changes: [] });
});

test('an unknown kernel setting is reported', async () => {
  const { changes, remark } = await machine.inspect(sysctl, { key: 'vm.nothing', value: 1 });
  expect([changes, remark]).toEqual([[], 'the running kernel does not support this parameter']);
});
