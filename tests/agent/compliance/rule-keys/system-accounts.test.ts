// @module-tag linux
import { existsSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { group } from '@/agent/compliance/rule-types/group';
import { user } from '@/agent/compliance/rule-types/user';
import { isRoot, runAccountTools } from '../account-tools';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
  machine.put('/etc/login.defs', 'UID_MIN 500\nGID_MIN\t500\n#UID_MIN 2000\nUSERGROUPS_ENAB yes\n');
});
afterEach(() => machine.remove());

test.runIf(isRoot)(
  'a system user and its group get system IDs and no home',
  { tags: ['root'] },
  async () => {
    const wanted = { name: 'shop', system: true };
    for (const type of [group, user]) {
      await runAccountTools(machine, await machine.inspect(type, wanted));
      expect(await machine.inspect(type, wanted)).toEqual({ differences: [], changes: [] });
    }
    expect(machine.text('/etc/group')).toContain('shop:x:499:');
    expect(machine.text('/etc/passwd')).toMatch(/^shop:.:499:499:/m);
    expect(existsSync(machine.at('/home/shop'))).toBe(false);
  },
);

test.each([
  [499, 0],
  [500, 1],
  [65_534, 0],
])('an existing account with ID %i is never renumbered', async (id, count) => {
  machine.put('/etc/passwd', `shop:x:${id}:${id}::/:/bin/sh\n`);
  machine.put('/etc/group', `shop:x:${id}:\n`);
  for (const [type, key] of [
    [user, 'uid'],
    [group, 'gid'],
  ] as const) {
    const { differences, changes } = await machine.inspect(type, { name: 'shop', system: true });
    expect([differences.length, changes]).toEqual([count, []]);
    expect(
      (await machine.inspect(type, { name: 'shop', system: true, [key]: id })).differences,
    ).toEqual([]);
  }
});
