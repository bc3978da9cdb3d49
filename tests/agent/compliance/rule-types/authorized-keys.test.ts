// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { authorizedKeys } from '@/agent/compliance/rule-types/authorized-keys';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const FILE = '/home/me/.ssh/authorized_keys';
const key = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5${letter.repeat(40)}`;
const wanted = { user: 'me', keys: [`from="10.0.0.0/8" ${key('a')} ada`, `${key('b')} bob`] };

test('keys are added to existing ones, in a directory private to the user', async () => {
  machine.put('/home/me/.profile', '');
  expect((await machine.mend(authorizedKeys, wanted)).differences).toEqual([]);
  expect(machine.text(FILE)).toBe(`${wanted.keys.join('\n')}\n`);
  expect([machine.mode('/home/me/.ssh'), machine.mode(FILE)]).toEqual([0o700, 0o600]);

  machine.put(FILE, `# mine\n${key('c')} cy\n${key('a')} ada\n`, 0o600);
  await machine.mend(authorizedKeys, wanted);
  expect(machine.text(FILE)).toBe(`# mine\n${key('c')} cy\n${wanted.keys.join('\n')}\n`);
});

test('exclusive mode removes other keys', async () => {
  machine.put('/home/me/.profile', '');
  await machine.mend(authorizedKeys, wanted);
  machine.put(FILE, `${machine.text(FILE)}restrict ${key('c')} cy\n`, 0o600);
  expect((await machine.inspect(authorizedKeys, wanted)).differences).toEqual([]);
  await machine.mend(authorizedKeys, { ...wanted, exclusive: true });
  expect(machine.text(FILE)).toBe(`${wanted.keys.join('\n')}\n`);
});

test('an invalid public key is rejected', () => {
  const { error } = authorizedKeys.parameters.safeParse({ user: 'me', keys: ['hello'] });
  expect(error?.message).toContain('expected a public key');
});
