// @module-tag gnu
import { chmodSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, test, vi } from 'vitest';
import { fingerprintOf } from '@/agent/collectors/service/authorized-key';
import { authorizedKeys } from '@/agent/compliance/rule-types/authorized-keys';
import { systemClock } from '@/common/node/system-clock';
import { ComplianceRig } from './compliance-rig';
import type { SmallMachine } from './small-machine';

const keyOf = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`;
const [A, B] = [keyOf('A'), keyOf('B')];
const MAIN = '/etc/ssh/sshd_config';
const UNIT = '/etc/systemd/system/ssh.service';
const KEYS = '/home/me/.ssh/authorized_keys';
const revocation = { user: '*', keys: [B], present: false };
const exclusive = { user: 'me', keys: [A], exclusive: true };

let rig: ComplianceRig;
let machine: SmallMachine;
beforeEach(() => {
  rig = new ComplianceRig();
  machine = rig.machine;
  machine.put(KEYS, `${A}\n`, 0o600);
  chmodSync(machine.at('/home/me/.ssh'), 0o700);
  chmodSync(machine.at('/home/me'), 0o755);
  return () => rig.stop();
});

const count = async (wanted: object) =>
  (await machine.inspect(authorizedKeys, wanted)).differences.length;

test.each([
  [MAIN, 'AuthorizedKeysFile .ssh/authorized_keys /k/%u/*'],
  [MAIN, 'AuthorizedKeysFile .ssh/authorized_keys /k/*/[s-u]ea?'],
  [MAIN, 'AuthorizedKeysFile .ssh/authorized_keys /home/me/linked/*'],
  [MAIN, 'Match Address 10.0.0.0/8\nAuthorizedKeysFile /k/%u/team'],
  [UNIT, 'ExecStart=/usr/sbin/sshd -o "AuthorizedKeysFile .ssh/authorized_keys /k/%%u/team"'],
])('a key that %s selects with %j is found and revoked', async (path, text) => {
  machine.put(path, text);
  machine.put('/k/me/team', `${B}\n`);
  symlinkSync('/k/me', machine.at('/home/me/linked'));
  expect([await count(exclusive), await count({ ...revocation, user: 'me' })]).toEqual([1, 1]);
  expect((await machine.mend(authorizedKeys, revocation)).differences).toEqual([]);
  expect([machine.text('/k/me/team'), await count(exclusive)]).toEqual(['', 0]);
});

test.each([`${B}\0x`, `${B}\rx`, B.replace('BBB', 'B\vBB')])(
  'the line %j is revoked',
  async (line) => {
    machine.put(KEYS, `${line}\n`);
    await machine.mend(authorizedKeys, revocation);
    expect(machine.text(KEYS)).toBe('');
  },
);

test('an RSA key with leading zeros has the same fingerprint', () => {
  const blobOf = (exponent: string) =>
    Buffer.from(`000000077373682d727361${exponent}000000020081`, 'hex').toString('base64');
  expect(fingerprintOf(blobOf('000000050000010001'))).toBe(fingerprintOf(blobOf('00000003010001')));
});

test('a revocation keeps a comment in Latin-1', async () => {
  writeFileSync(machine.at(KEYS), `${A} Ren\xe9\n${B}\n`, 'latin1');
  await machine.mend(authorizedKeys, revocation);
  expect(readFileSync(machine.at(KEYS), 'latin1')).toBe(`${A} Ren\xe9\n`);
});

test('a key file whose name cannot be opened is reported', async () => {
  machine.put(MAIN, 'AuthorizedKeysFile .ssh/*');
  writeFileSync(Buffer.from(machine.at('/home/me/.ssh/ren\xe9'), 'latin1'), `${B}\n`);
  expect((await machine.inspect(authorizedKeys, revocation)).remark).toContain('ren\\xE9');
});

test('a file that changes after it was cached is read again', async ({ onTestFinished }) => {
  const later = vi.spyOn(systemClock, 'wallMs').mockReturnValue(Date.now() + 60_000);
  onTestFinished(() => later.mockRestore());
  expect(await count(revocation)).toBe(0);
  machine.put(KEYS, `${A}\n${B}\n`);
  expect(await count(revocation)).toBe(1);
});

test.each([
  ['AuthorizedKeysCommand /bin/keys', 1, 1],
  ['Match User me\nAuthorizedKeysCommand /bin/keys', 1, 1],
  ['Match User news\nAuthorizedKeysCommand /bin/keys', 1, 0],
  ['AuthorizedKeysCommand /bin/keys\nRevokedKeys /etc/revoked', 0, 1],
  ['AuthorizedKeysCommand /usr/bin/userdbctl ssh-authorized-keys %u', 0, 0],
])('%j leaves %i differences for a revocation, and %i for exclusive', async (text, ...counts) => {
  machine.put(MAIN, text);
  machine.put('/etc/revoked', `${B}\n`);
  expect([await count(revocation), await count(exclusive)]).toEqual(counts);
});

test('a key stays removed although a command could still supply it', async () => {
  machine.put(MAIN, 'AuthorizedKeysCommand /bin/keys');
  machine.put(KEYS, `${B}\n`);
  const rule = `authorized-keys: ${JSON.stringify(revocation)}`;
  rig.load({ sample: `summary: Sample.\nmode: enforce\nrules:\n  - ${rule}\n` });
  expect((await rig.run('sample'))[0]?.reason).toContain('/bin/keys');
  expect(machine.text(KEYS)).toBe('');
});

test.each([
  [0o777, {}, 1],
  [0o775, {}, 1],
  [0o775, { '/etc/debian_version': '13' }, 0],
  [0o777, { [MAIN]: 'StrictModes no' }, 0],
])('a home with the mode %i and %j gives %i differences', async (mode, files, expected) => {
  chmodSync(machine.at('/home/me'), mode);
  for (const [path, text] of Object.entries(files)) machine.put(path, text);
  expect(await count(exclusive)).toBe(expected);
});

test('a key with an option that sshd does not know is not compliant', async () => {
  const { differences } = await machine.mend(authorizedKeys, { user: 'me', keys: [`no-tty ${A}`] });
  expect(differences).toMatchObject([{ found: 'an unknown option' }]);
});
