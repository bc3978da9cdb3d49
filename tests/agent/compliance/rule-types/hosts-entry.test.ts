// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hostsEntry } from '@/agent/compliance/rule-types/hosts-entry';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { address: '10.0.0.5', names: ['db.example.org', 'db'] };

test.each([
  ['comes to the end', '127.0.0.1 localhost', '127.0.0.1 localhost\n10.0.0.5 db.example.org db\n'],
  ['leaves its old address', '10.0.0.4 db web\n', '10.0.0.4 web\n10.0.0.5 db.example.org db\n'],
  ['stays as somebody wrote it', '10.0.0.5\tdb  db.example.org more # x', undefined],
  ['is of one kind', '::1 db\n', '::1 db\n10.0.0.5 db.example.org db\n'],
])('an entry %s', async (_, before, after) => {
  machine.put('/etc/hosts', before);
  expect((await machine.mend(hostsEntry, wanted)).differences).toEqual([]);
  expect(machine.text('/etc/hosts')).toBe(after ?? before);
});

test('unwanted names are removed', async () => {
  machine.put('/etc/hosts', '10.0.0.5 db.example.org db\n10.0.0.6 web\n');
  await machine.mend(hostsEntry, { ...wanted, present: false });
  expect(machine.text('/etc/hosts')).toBe('10.0.0.6 web\n');
});

test('a name forbidden for one address may map to another', async () => {
  machine.put('/etc/hosts', '10.0.0.4 db web\n10.0.0.5 db\n');
  await machine.mend(hostsEntry, { address: '10.0.0.4', names: ['db'], present: false });
  expect(machine.text('/etc/hosts')).toBe('10.0.0.4 web\n10.0.0.5 db\n');
});

test('an entry that only root can read is reported', async () => {
  machine.put('/etc/hosts', '10.0.0.5 db.example.org db\n', 0o600);
  expect((await machine.inspect(hostsEntry, wanted)).remark).toContain('chmod o+r');
});

test('a lookup omits the sources after files, and its timeout is unknown', async () => {
  machine.put('/etc/hosts', '10.0.0.5 db.example.org db\n');
  machine.put('/etc/nsswitch.conf', 'hosts: myhostname files dns\n');
  machine.askPrefix = ['sh', '-c', `echo "$@" >${machine.at('/asked')}; exit 124`];
  expect((await machine.inspect(hostsEntry, wanted)).doubt).toContain('no answer');
  expect(machine.text('/asked')).toContain('hosts:myhostname files ahostsv4');
});
