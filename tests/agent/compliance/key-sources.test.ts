// @module-tag gnu
import { chmodSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, test, vi } from 'vitest';
import { fingerprintOf } from '@/agent/collectors/service/authorized-key';
import { COMPLIANT } from '@/agent/compliance/definitions/define-rule-type';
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

const doubtOf = async (wanted: object) => {
  const { differences, doubt } = await machine.inspect(authorizedKeys, wanted);
  expect(differences).toEqual([]);
  return doubt?.match(/AuthorizedKeysCommand|TrustedUserCAKeys|cert-authority|from \w+ \(/)?.[0];
};
const [COMMAND, AUTHORITY] = ['AuthorizedKeysCommand', 'TrustedUserCAKeys'];

test.each([
  [`${COMMAND} /bin/keys`, COMMAND, COMMAND],
  [`Match User me\n${COMMAND} /bin/keys`, COMMAND, COMMAND],
  [`Match User news\n${COMMAND} /bin/keys`, COMMAND, undefined],
  [`${COMMAND} /bin/keys\nRevokedKeys /etc/revoked`, undefined, COMMAND],
  [`${COMMAND} /usr/bin/userdbctl ssh-authorized-keys %u`, undefined, undefined],
  [`${AUTHORITY} /etc/ca`, AUTHORITY, AUTHORITY],
  [`Match Address 10.0.0.0/8\n${AUTHORITY} /etc/ca`, AUTHORITY, AUTHORITY],
  [`${AUTHORITY} /etc/ca\nRevokedKeys /etc/revoked`, undefined, AUTHORITY],
  [`${AUTHORITY} /etc/missing`, undefined, undefined],
])('%j leaves a revocation in doubt of %s, and exclusive of %s', async (text, ...causes) => {
  machine.put(MAIN, text);
  machine.put('/etc/revoked', `${B}\n`);
  machine.put('/etc/ca', `${keyOf('C')}\n`);
  expect([await doubtOf(revocation), await doubtOf(exclusive)]).toEqual(causes);
});

test('a cert-authority line leaves a revocation in doubt, unless it is the revoked line', async () => {
  machine.put(KEYS, `cert-authority ${A}\n`);
  expect(await doubtOf(revocation)).toBe('cert-authority');
  expect(await machine.mend(authorizedKeys, { ...revocation, keys: [A] })).toEqual(COMPLIANT);
});

test.each([
  ['files systemd', {}, undefined],
  ['sss files [NOTFOUND=return] systemd', {}, undefined],
  ['compat', {}, undefined],
  ['files ldap', {}, 'from ldap ('],
  ['sss files', { '/etc/sssd/conf.d/corp.conf': '' }, 'from sss ('],
  ['files systemd', { '/etc/userdb/ada.user': '' }, 'from systemd ('],
])('with the user sources %j and %j, "*" is in doubt of %s', async (sources, files, cause) => {
  machine.put('/etc/nsswitch.conf', `passwd: ${sources}\n`);
  for (const [path, text] of Object.entries(files)) machine.put(path, text);
  expect(await doubtOf(revocation)).toBe(cause);
  expect(await doubtOf({ ...revocation, user: 'me' })).toBeUndefined();
});

test('a revocation is in doubt if the directory does not answer', async () => {
  machine.put('/etc/nsswitch.conf', 'passwd: files ldap\n');
  machine.askPrefix = ['false'];
  const { doubt } = await machine.inspect(authorizedKeys, { ...revocation, user: 'ada' });
  expect(doubt).toContain('getent passwd ada failed');
});

test.each([revocation, exclusive, { user: 'me', keys: [A] }])(
  '%j is in doubt if sshd does not answer',
  async (wanted) => {
    machine.put('/usr/sbin/sshd', '');
    machine.askPrefix = ['false'];
    expect(await machine.inspect(authorizedKeys, wanted)).toMatchObject({
      differences: [],
      doubt: 'sshd -T failed: exit code 1',
    });
  },
);

test('a key stays removed although a command could still supply it', async () => {
  machine.put(MAIN, 'AuthorizedKeysCommand /bin/keys');
  machine.put(KEYS, `${B}\n`);
  const rule = `authorized-keys: ${JSON.stringify(revocation)}`;
  rig.load({ sample: `summary: Sample.\nmode: enforce\nrules:\n  - ${rule}\n` });
  expect((await rig.run('sample'))[0]).toMatchObject({
    state: 'unknown',
    reason: expect.stringContaining('/bin/keys'),
  });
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
