// @module-tag linux
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NO_DESIRED_STATE } from '@/common/fleet/desired-state';
import { ComplianceRig, rulePack } from './compliance-rig';

let rig: ComplianceRig;
let open: ComplianceRig['open'];

const motd = (content: string) =>
  `summary: s\nmode: enforce\nrule: {file-content: {file: /etc/motd, content: ${content}}}`;

/** Restarts the agent and waits for the first scheduled run. */
async function restart(text: string, isStopped = false): Promise<void> {
  if (!isStopped) await open.compliance.stop();
  open = rig.start();
  open.compliance.load([rulePack({ motd: text })]);
  await rig.clock.advance(60_000);
  await open.compliance.settled();
}

beforeEach(async () => {
  rig = new ComplianceRig();
  open = rig.open;
  rig.machine.put('/etc/motd', 'old');
  rig.load({ other: 'summary: s\nrule: {directory: {directory: /etc}}' });
  await rig.run('other');
});

afterEach(async () => {
  await open.compliance.stop();
  await rig.stop();
});

test('a rule that is added between two runs of this version is enforced', async () => {
  await restart(motd('new'));
  expect(rig.machine.text('/etc/motd')).toBe('new');
});

test.each([
  ['launched', () => open.compliance.run('motd'), 'new'],
  ['run from the dashboard', () => open.compliance.enforce('motd'), 'new'],
  ['edited', () => restart(motd('edited')), 'edited'],
])(
  'a rule that version 0.1.0 did not run only audits until it is %s',
  async (_, activate, content) => {
    rmSync(rig.machine.at('/data/compliance/dormant-compliance.json'));
    await restart(motd('new'));
    await restart(motd('new'));
    expect(open.compliance.reports()).toMatchObject([
      { rules: [{ state: 'drifted', reason: expect.stringContaining('launch test.motd') }] },
    ]);
    expect(rig.machine.text('/etc/motd')).toBe('old');
    await activate();
    expect(rig.machine.text('/etc/motd')).toBe(content);
  },
);

test.each([
  ['only audits if version 0.1.0 ignored the group', { revision: 0, groups: ['shop'] }, 'old'],
  ['is enforced once the node is edited', { revision: 1, groups: ['shop'] }, 'new'],
  ['is enforced if the group is detected', { revision: 0, groups: ['shop-eu'] }, 'new'],
])('a rule for a group that appears after the upgrade %s', async (_, assigned, content) => {
  const text = `if: is_in_group('shop')\n${motd('new')}`;
  await restart(text);
  expect(open.compliance.reports()).toMatchObject([{ rules: [{ state: 'not-eligible' }] }]);
  await open.compliance.stop();
  const stored = rig.machine.text('/data/compliance.json');
  const inFirstRelease = "is_in_group('shop') is not true here";
  rig.machine.put(
    '/data/compliance.json',
    stored.replace('this node is not in the group shop', inFirstRelease),
  );
  rmSync(rig.machine.at('/data/compliance/dormant-compliance.json'));
  await restart(text, true);
  rig.groups.push('shop');
  rig.machine.put('/data/desired-state.json', JSON.stringify({ ...NO_DESIRED_STATE, ...assigned }));
  await restart(text);
  expect(rig.machine.text('/etc/motd')).toBe(content);
});
