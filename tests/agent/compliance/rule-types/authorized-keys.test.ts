// @module-tag linux
import { symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fingerprintOf } from '@/agent/collectors/service/authorized-key';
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

const revoked = { user: '*', fingerprints: [fingerprintOf(key('a').slice(12))], present: false };

test('a fingerprint is revoked for all users, also behind symlinks', async () => {
  machine.put('/etc/passwd', 'me:x:1:1::/home/me:\nbin:x:2:2::/bin:\nold:x:3:3::/etc/group:\n');
  machine.put(FILE, `${wanted.keys.join('\n')}\n`);
  machine.put('/usr/bin/.ssh/authorized_keys2', `${key('a')}\n`);
  symlinkSync('usr/bin', machine.at('/bin'));
  expect((await machine.mend(authorizedKeys, revoked)).differences).toEqual([]);
  expect(machine.text(FILE)).toBe(`${key('b')} bob\n`);
  expect(machine.text('/usr/bin/.ssh/authorized_keys2')).toBe('');
});

test('an unreadable key file fails the rule, and the key is still revoked elsewhere', async () => {
  machine.put(FILE, '');
  writeFileSync(machine.at(FILE), Buffer.alloc(5 * 1_024 ** 2));
  machine.put('/.ssh/authorized_keys', `${key('a')}\n`);
  expect((await machine.mend(authorizedKeys, revoked)).differences).toMatchObject([{ what: FILE }]);
  expect(machine.text('/.ssh/authorized_keys')).toBe('');
});

test.each([
  { user: 'me', exclusive: true },
  { user: '*', keys: [key('a')] },
  { ...revoked, user: 'me', present: true },
  { ...revoked, fingerprints: ['SHA256:short'] },
])('%j is rejected', (parameters) => {
  expect(authorizedKeys.parameters.safeParse(parameters).success).toBe(false);
});
