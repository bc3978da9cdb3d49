// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { user } from '@/agent/compliance/rule-types/user';
import { isRoot, runAccountTools } from '../account-tools';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test.runIf(isRoot)(
  'a user is created and modified with system tools',
  { tags: ['root'] },
  async () => {
    const wanted = {
      name: 'web',
      uid: 2_001,
      display_name: 'Web',
      home_dir: '/srv',
      shell: '/bin/sh',
    };
    await runAccountTools(machine, await machine.inspect(user, wanted));
    expect(machine.text('/etc/passwd')).toMatch(/^web:.:2001:/m);
    expect((await machine.inspect(user, wanted)).differences).toEqual([]);

    const other = { name: 'web', shell: '/usr/sbin/nologin', home_dir: '/var/www' };
    const { differences, changes } = await machine.inspect(user, other);
    expect(differences.map(({ found }) => found)).toEqual(['/srv', '/bin/sh']);
    await runAccountTools(machine, { differences, changes });
    expect((await machine.inspect(user, other)).differences).toEqual([]);
  },
);

test('omitted attributes are unchanged', async () => {
  expect((await machine.inspect(user, { name: 'me', display_name: 'Me' })).changes).toEqual([]);
});

test('a name cannot be an option or contain a field separator', () => {
  for (const name of ['-r', 'a:b', '']) {
    expect(user.parameters.safeParse({ name }).success).toBe(false);
  }
});
