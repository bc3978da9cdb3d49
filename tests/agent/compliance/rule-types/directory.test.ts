// @module-tag linux
import { chmodSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { directory } from '@/agent/compliance/rule-types/directory';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('a directory is created and its permissions are enforced', async () => {
  const wanted = { directory: '/etc/site', permissions: '0750' };
  expect((await machine.mend(directory, wanted)).differences).toEqual([]);
  chmodSync(machine.at('/etc/site'), 0o777);
  expect((await machine.inspect(directory, wanted)).differences).toMatchObject([{ found: '777' }]);
  expect((await machine.mend(directory, wanted)).differences).toEqual([]);
});

test('a file in its place is left alone', async () => {
  const { changes, remark } = await machine.inspect(directory, { directory: '/etc/passwd' });
  expect([changes, remark]).toEqual([[], 'a file exists at this path']);
});
