// @module-tag linux
import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SiteRig, write } from './site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(() => rig.stop());

const entry = { name: 'entry', 'hosts-entry': { address: '192.0.2.1', names: ['db'] } };
const states = async (name: string) => (await rig.run(name)).map(({ state }) => state);

test('a rule without effect is reported as drift, and holds no later rule or command', async () => {
  rig.machine.put('/etc/hosts', '', 0o600);
  const rules = [{ ...entry, post_commands: [rig.reload] }, write('a', '1', { after: ['entry'] })];
  rig.deploy({ rules: { one: rules } });
  expect(await rig.run('one')).toMatchObject([
    { state: 'drifted', hold: 'manual', differences: [{ found: '600' }] },
    { state: 'fixed' },
  ]);
  expect([rig.machine.text('/etc/hosts'), ...rig.calls()]).toEqual([
    '192.0.2.1 db\n',
    'reload 1 old',
  ]);
  chmodSync(rig.machine.at('/etc/hosts'), 0o644);
  expect(await states('one')).toEqual(['compliant', 'compliant']);
});

test('a rule that a later rule puts into effect converges in one pass', async () => {
  rig.machine.put('/etc/hosts', '', 0o600);
  const rights = { name: 'rights', 'file-rights': { file: '/etc/hosts', permissions: '644' } };
  rig.deploy({ rules: { one: [entry, rights] } });
  expect(await states('one')).toEqual(['fixed', 'fixed']);
});

test('an effect that cannot be observed is unknown', async () => {
  rig.machine.put('/etc/hosts', '192.0.2.1 db\n');
  rig.machine.put('/etc/nsswitch.conf', 'hosts: myhostname files\n');
  rig.machine.put('/usr/local/sbin/timeout', '#!/bin/sh\nexit 124\n', 0o755);
  rig.deploy({ rules: { one: { mode: 'audit', rules: [entry] } } });
  expect(await rig.run('one')).toMatchObject([
    { state: 'unknown', reason: 'cannot verify the address of db: no answer within 4 s' },
  ]);
});

test('an edit in a checkout is drift unless a rule manages the file', async () => {
  const author = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
  const git = (...words: string[]) =>
    execFileSync('git', ['-C', rig.machine.at('/etc'), ...author, ...words], { encoding: 'utf8' });
  git('init', '--quiet');
  git('add', 'a', 'b');
  git('commit', '--quiet', '-m', 'one');
  const commit = git('rev-parse', 'HEAD').trim();
  const checkout = { name: 'checkout', 'git-checkout': { directory: '/etc', url: '/x', commit } };
  const rights = { name: 'rights', 'file-rights': { file: '/etc/b', permissions: '644' } };
  rig.deploy({ rules: { one: [checkout, rights], two: [write('a', 'managed')] } });
  await rig.run('two');
  expect(await states('one')).toEqual(['compliant', 'compliant']);
  rig.machine.put('/etc/b', 'edited');
  expect((await rig.run('one'))[0]).toMatchObject({ differences: [{ what: '/etc/b' }] });
  expect(rig.files('a', 'b')).toEqual(['managed', 'edited']);
});
