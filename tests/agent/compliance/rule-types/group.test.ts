// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { group } from '@/agent/compliance/rule-types/group';
import { isRoot, runAccountTools } from '../account-tools';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test.runIf(isRoot)(
  'a group is created and renumbered with system tools',
  { tags: ['root'] },
  async () => {
    for (const gid of [3_001, 3_002]) {
      const wanted = { name: 'web', gid };
      await runAccountTools(machine, await machine.inspect(group, wanted));
      expect((await machine.inspect(group, wanted)).differences).toEqual([]);
      expect(machine.text('/etc/group')).toContain(`web:x:${gid}:`);
    }
  },
);

test('an existing group needs no change', async () => {
  expect((await machine.inspect(group, { name: 'news' })).changes).toEqual([]);
});
