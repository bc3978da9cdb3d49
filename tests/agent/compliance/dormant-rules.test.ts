import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ComplianceRig, rulePack } from './compliance-rig';

let rig: ComplianceRig;
let open: ComplianceRig['open'];

const motd = (content: string) =>
  `summary: s\nmode: enforce\nrule: {file-content: {file: /etc/motd, content: ${content}}}`;

/** Restarts the agent and waits for the first scheduled run. */
async function restart(text: string): Promise<void> {
  await open.compliance.stop();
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
