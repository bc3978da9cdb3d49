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

test.each([
  ['ipv4.accept_redirects', [0, 1, 0], undefined, true],
  ['ipv4.accept_redirects', [0, 1, 1], undefined, false],
  ['ipv4.accept_redirects', [0, 1, 0], false, false],
  ['ipv4.send_redirects', [0, 1, 1], undefined, true],
  ['ipv6.accept_redirects', [0, 1, 0], undefined, true],
  ['ipv6.accept_ra', [0, 1, 0], undefined, false],
  ['ipv6.accept_ra', [0, 1, 0], true, true],
  ['ipv4.rp_filter', [1, 0, 0], true, false],
  ['ipv4.rp_filter', [1, 2, 0], true, true],
  ['ipv4.accept_source_route', [0, 1, 0], true, false],
  ['ipv4.log_martians', [1, 0, 0], true, false],
])(
  '%s with all, own and forwarding %j, interfaces: %s',
  async (name, [value, own, forwarding], interfaces, drifts) => {
    const [family, parameter] = name.split('.');
    const directory = `/proc/sys/net/${family}/conf`;
    machine.put(`${directory}/all/${parameter}`, `${value}\n`);
    machine.put(`${directory}/eth0/${parameter}`, `${own}\n`);
    machine.put(`${directory}/eth0/forwarding`, `${forwarding}\n`);
    const key = `net.${family}.conf.all.${parameter}`;
    const { differences } = await machine.inspect(sysctl, {
      key,
      value,
      interfaces,
      kept: false,
      persist_changes: true,
    });
    expect(differences).toHaveLength(Number(drifts));
  },
);

test('interfaces are set now, for new ones and at boot', async () => {
  const keyOf = (name: string) => `net.ipv4.conf.${name}.send_redirects`;
  for (const name of ['all', 'default', 'eth0.7'])
    machine.put(`/proc/sys/net/ipv4/conf/${name}/send_redirects`, '1\n');
  machine.put('/etc/sysctl.d/10-site.conf', `${keyOf('eth0/7')} = 1\n`);
  const rule = { key: keyOf('all'), value: 0, kept: false };
  const command = {
    words: [
      'sysctl',
      '-e',
      '-w',
      ...['all', 'default', 'eth0/7'].map((name) => `${keyOf(name)}=0`),
    ],
  };
  expect((await machine.inspect(sysctl, rule)).changes).toMatchObject([command]);
  expect((await machine.inspect(sysctl, { ...rule, persist_changes: true })).changes).toMatchObject(
    [
      { content: ['all', 'default', '*', 'eth0/7'].map((name) => `${keyOf(name)} = 0\n`).join('') },
      command,
    ],
  );
});
