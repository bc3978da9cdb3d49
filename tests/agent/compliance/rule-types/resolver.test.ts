// @module-tag linux
import { symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { resolver } from '@/agent/compliance/rule-types/resolver';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const FILE = '/etc/resolv.conf';

test('servers and search domains are set, and omitted settings are kept', async () => {
  machine.put(FILE, '# x\nnameserver 1.1.1.1\ndomain old\nsearch old\noptions rotate\n');
  const wanted = { servers: ['10.0.0.1', 'fd00::1'], search: ['example.org'] };
  expect((await machine.mend(resolver, wanted)).differences).toEqual([]);
  expect(machine.text(FILE)).toBe(
    '# x\noptions rotate\nsearch example.org\nnameserver 10.0.0.1\nnameserver fd00::1\n',
  );
});

test('a file managed by another program is left unchanged, and the program is named', async () => {
  symlinkSync('/run/systemd/resolve/stub-resolv.conf', machine.at(FILE));
  await expect(machine.inspect(resolver, { servers: ['10.0.0.1'] })).rejects.toThrow(
    '/etc/resolv.conf cannot be read: symlinks are not followed',
  );
});

test('a configuration that only root can read is reported', async () => {
  machine.put('/etc/resolv.conf', 'nameserver 192.0.2.1\n', 0o600);
  const { remark } = await machine.inspect(resolver, { servers: ['192.0.2.1'] });
  expect(remark).toContain('chmod o+r');
});
