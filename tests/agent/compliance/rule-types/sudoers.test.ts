// @module-tag linux
import { existsSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { sudoers } from '@/agent/compliance/rule-types/sudoers';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const FILE = '/etc/sudoers.d/deploy';
const wanted = { name: 'deploy', entry: 'deploy ALL=(root) NOPASSWD: /usr/bin/systemctl' };
const canCheck = existsSync('/usr/sbin/visudo') && process.getuid?.() === 0;

beforeEach(() => {
  machine.put('/etc/sudoers.d/README', '');
});

test.runIf(canCheck)(
  'an entry is applied only after visudo validates it',
  { tags: ['root'] },
  async () => {
    expect((await machine.mend(sudoers, wanted)).differences).toEqual([]);
    const wrong = { ...wanted, entry: 'deploy ALL=(root NOPASSWD: ALL' };
    await expect(machine.mend(sudoers, wrong)).rejects.toThrow(
      '/etc/sudoers.d/deploy was not changed because visudo rejected the new content',
    );
    expect(machine.text(FILE)).toBe(`${wanted.entry}\n`);
    expect(machine.names('/etc/sudoers.d')).toEqual(['README', 'deploy']);
  },
);

test('an unwanted entry is removed', async () => {
  machine.put(FILE, 'deploy ALL=(ALL) ALL\n');
  await machine.mend(sudoers, { name: 'deploy', present: false });
  expect(machine.text(FILE)).toBeUndefined();
});

test('names that sudo ignores are rejected, and an entry is required', () => {
  expect(sudoers.parameters.safeParse({ ...wanted, name: 'a.b' }).success).toBe(false);
  expect(sudoers.parameters.safeParse({ name: 'a' }).error?.message).toContain('expected an entry');
});

test('the main file of sudo-rs must include the entry too', async () => {
  const expectations = async () =>
    (await machine.inspect(sudoers, wanted)).differences.map(({ expected }) => expected);
  machine.put('/etc/sudoers', '@includedir /etc/sudoers.d\n');
  machine.put('/etc/sudoers-rs', 'root ALL=(ALL) ALL\n');
  expect(await expectations()).toContain('included by /etc/sudoers-rs');
  machine.put('/etc/sudoers-rs', '@include sudoers\n');
  expect(await expectations()).not.toContain('included by /etc/sudoers-rs');
});
