// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { motd } from '@/agent/compliance/rule-types/motd';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('the text always ends with exactly one newline', async () => {
  const wanted = { text: 'Welcome to web-1.\n\n' };
  expect((await machine.mend(motd, wanted)).differences).toEqual([]);
  expect(machine.text('/etc/motd')).toBe('Welcome to web-1.\n');
});
