// @module-tag linux
import { randomBytes } from 'node:crypto';
import { chmodSync, linkSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileContent } from '@/agent/compliance/rule-types/file-content';
import { allowlistRefusal } from '@/agent/compliance/safeguards/allowlist';
import { runRule, runRules } from '../enforce-rules';
import { SiteRig, write } from '../pass/site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
  rig.machine.put('/opt/source', 'one');
});
afterEach(() => rig.stop());

const copy = (source: string, more = {}) => ({
  'file-content': { file: '/etc/copy', source, ...more },
});

test('a large binary file is copied, follows its source, and is restored by an undo', async () => {
  const { machine } = rig;
  const rule = copy('/opt/source', { permissions: '755' });
  await runRule(rig, rule);
  const bytes = randomBytes(6_000_000);
  writeFileSync(machine.at('/opt/source'), bytes);
  await runRule(rig, rule, 'audit');
  expect((await rig.open.compliance.plan())[0].planned).toMatchObject([
    { text: 'copy /opt/source to /etc/copy', diff: '' },
  ]);
  const { state, changes } = await runRule(rig, rule);
  expect([
    state,
    readFileSync(machine.at('/etc/copy')).equals(bytes),
    machine.mode('/etc/copy'),
  ]).toEqual(['fixed', true, 0o755]);
  expect((await runRule(rig, rule)).state).toBe('compliant');
  await rig.open.enforcer.undo(changes[0]);
  expect(machine.text('/etc/copy')).toBe('one');
});

test('a source that changes after its inspection is not copied', async () => {
  const [change] = (await rig.machine.inspect(fileContent, copy('/opt/source')['file-content']))
    .changes;
  rig.machine.put('/opt/source', 'two');
  await expect(rig.machine.writer.apply(change, '.fresh')).rejects.toThrow(
    '/opt/source was modified',
  );
  expect(rig.machine.text('/etc/copy')).toBeUndefined();
});

test('a validator needs the allowlist, and can reject a copy', async () => {
  const rule = copy('/opt/source', { check: ['grep', '-q', 'two', '{file}'] });
  const [change] = (await rig.machine.inspect(fileContent, rule['file-content'])).changes;
  expect(
    allowlistRefusal({ enforce: ['*'], files: ['/'], exec: [] }, change, 'file-content'),
  ).toContain('validator');
  expect((await runRule(rig, rule)).reason).toContain('grep rejected');
  expect(rig.machine.text('/etc/copy')).toBeUndefined();
});

test("the agent's files and files with secrets are not copied under any name", async () => {
  const { machine } = rig;
  const value = 'zq7-a-long-enough-secret';
  const secret = {
    name: 'key',
    definition: { type: 'string', secret: true },
    value,
    level: 'local',
    hides: [],
  };
  machine.put('/data/key', 'x');
  machine.put('/opt/backup', `password=${value}`);
  linkSync(machine.at('/data/key'), machine.at('/opt/hard'));
  symlinkSync('/owner/allowlist.yaml', machine.at('/opt/soft'));
  const sources = [
    '/etc/a',
    '/data/key',
    '/opt/../data/key',
    '/opt/hard',
    '/opt/soft',
    '/opt/backup',
  ];
  const rules = sources.map((source, at) => ({
    name: source,
    after: [],
    ...copy(source, { file: `/etc/copy${at}` }),
  }));
  rig.deploy({
    rules: { site: [write('a', '{{ parameters.key }}'), ...rules] },
    parameters: [secret],
  });
  const [, ...results] = await rig.run('site');
  expect(results.map(({ reason }) => reason)).toEqual(
    sources.map(() => expect.stringContaining('is not allowed')),
  );
  expect(machine.names('/etc').filter((name) => name.startsWith('copy'))).toEqual([]);
});

test('the copy of a private file stays private', async () => {
  chmodSync(rig.machine.at('/opt/source'), 0o640);
  expect((await runRule(rig, copy('/opt/source', { permissions: '644' }))).reason).toContain(
    'must not be',
  );
  rig.machine.put('/etc/copy', 'old');
  await runRule(rig, copy('/opt/source'));
  expect([rig.machine.text('/etc/copy'), rig.machine.mode('/etc/copy')]).toEqual(['one', 0o600]);
});

test('a symlink is followed only if others cannot replace it', async () => {
  symlinkSync('source', rig.machine.at('/opt/link'));
  expect((await runRule(rig, copy('/opt/link'))).state).toBe('fixed');
  chmodSync(rig.machine.at('/opt'), 0o777);
  expect((await runRule(rig, copy('/opt/link'))).reason).toContain('other users can replace');
});

test.each([
  ['/opt/missing', 'does not exist'],
  ['/opt', 'not a regular file'],
])('the source %s is an error', async (source, reason) => {
  expect(await runRule(rig, copy(source))).toMatchObject({
    state: 'error',
    reason: expect.stringContaining(reason),
  });
});

test('a copy contradicts another content', async () => {
  const [first] = await runRules(rig, [copy('/opt/source'), write('copy', 'two')]);
  expect(first.reason).toContain('contradict');
});
