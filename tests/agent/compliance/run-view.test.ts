// @module-tag linux
import { afterEach, expect, test } from 'vitest';
import { RunView } from '@/agent/compliance/inspection/run-view';
import { FakeClock } from '@/tests/support/fake-clock';
import { ComplianceRig } from './compliance-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

const names = async (view: RunView) => (await view.accounts()).users.map(({ name }) => name);

test('shared reads are cached for a second and refreshed before a change', async () => {
  rig = new ComplianceRig();
  const { machine } = rig;
  const clock = new FakeClock();
  const looked = new Set<string>();
  await using view = new RunView({ clock, machine: machine.view, root: machine.root, looked });
  const user = (name: string) => machine.put('/etc/passwd', `${name}:x:1:1::/:/bin/sh\n`);
  user('ada');
  expect(await names(view)).toEqual(['ada']);
  user('bo');
  await view.refresh();
  expect(await names(view)).toEqual(['ada']);
  await view.forget();
  expect(await names(view)).toEqual(['bo']);
  user('cy');
  await clock.advance(1_000);
  await view.refresh();
  expect(await names(view)).toEqual(['cy']);
  expect([...looked]).toEqual(['/etc/passwd', '/etc/group']);
});

test('a rule sees what the one before it changed', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/site', '');
  const owner = 'name: its owner\n    file-rights: {file: /site, owner: web}';
  const entry = `web:x:${process.getuid?.() ?? 0}:0::/:/bin/sh`;
  const line = `name: a user\n    file-line: {file: /etc/passwd, line: "${entry}"}`;
  const other = 'name: before\n    user: {name: me}';
  const rules = [other, line, owner].map((rule) => `  - ${rule}\n`).join('');
  rig.load({ site: `summary: x\nmode: enforce\nrules:\n${rules}` });
  const found = await rig.run('site');
  expect(found.map(({ state, reason }) => [state, reason])).not.toContainEqual([
    'error',
    expect.anything(),
  ]);
  expect(found.slice(0, 2).map(({ state }) => state)).toEqual(['compliant', 'fixed']);
});
