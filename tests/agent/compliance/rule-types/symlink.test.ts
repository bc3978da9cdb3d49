// @module-tag linux
import { readlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { symlink } from '@/agent/compliance/rule-types/symlink';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('a link is created, and a wrong target is corrected', async () => {
  const wanted = { link: '/etc/localtime', target: '/usr/share/zoneinfo/UTC' };
  expect((await machine.mend(symlink, wanted)).differences).toEqual([]);
  const { differences } = await machine.inspect(symlink, { ...wanted, target: 'elsewhere' });
  expect(differences).toMatchObject([{ found: 'a link to /usr/share/zoneinfo/UTC' }]);
  await machine.mend(symlink, { ...wanted, target: 'elsewhere' });
  expect(readlinkSync(machine.at('/etc/localtime'))).toBe('elsewhere');
});

test('a file in its place is left alone', async () => {
  const { changes, differences } = await machine.inspect(symlink, {
    link: '/etc/group',
    target: 'x',
  });
  expect([changes, differences[0]?.found]).toEqual([[], 'a file']);
});
