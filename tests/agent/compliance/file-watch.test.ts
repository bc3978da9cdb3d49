import { rmSync } from 'node:fs';
import { beforeEach, expect, test, vi } from 'vitest';
import { ComplianceRig } from './compliance-rig';

let rig: ComplianceRig;
beforeEach(() => {
  rig = new ComplianceRig();
  return () => rig.stop();
});

const RULES = 'summary: x\ninterval: 1h\nrule:\n  file-line: {file: /etc/app/motd, line: five}\n';
const state = () => rig.open.compliance.reports()[0]?.state;

/** Advances time until the rule has this state, since kernel file events arrive at any time. */
async function becomes(wanted: string): Promise<void> {
  await vi.waitFor(
    async () => {
      await rig.clock.advance(1_000);
      expect(state()).toBe(wanted);
    },
    { timeout: 10_000 },
  );
}

test('drift is found when a file is edited, not at the next interval', async () => {
  rig.machine.put('/etc/app/motd', 'five\n');
  rig.load({ motd: RULES });
  await becomes('compliant');
  rig.machine.put('/etc/app/motd', 'six\n');
  await becomes('drifted');
  rig.machine.put('/etc/app/motd', 'five\n');
  await becomes('compliant');
  rmSync(rig.machine.at('/etc/app/motd'));
  await becomes('drifted');
  expect(rig.clock.nowMs()).toBeLessThan(3_600_000);
});
