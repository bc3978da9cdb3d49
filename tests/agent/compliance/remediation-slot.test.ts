// @module-tag linux
import { afterEach, expect, test, vi } from 'vitest';
import { RemediationSlot } from '@/agent/compliance/safeguards/remediation-slot';
import { WAITS_FOR_TURN } from '@/common/compliance/compliance';
import { Missing } from '@/common/expression/values';
import { FakeClock } from '../../support/fake-clock';
import { upTo } from '../../support/up-to';
import { idOf, viewOf } from '../reporting/small-cluster';
import { ComplianceRig } from './compliance-rig';

const LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const STEP_MS = 5_000;

test.each([1, 3, 26])(
  'a tenth of %i nodes remediates at a time, and each gets a slot',
  async (count) => {
    const clock = new FakeClock();
    const names = [...LETTERS.slice(0, count)];
    const members = names.map((name) => viewOf(name, 'alive'));
    const turns = names.map((name) => {
      return new RemediationSlot({ clock, nodes: { members: () => members, nodeId: idOf(name) } });
    });
    const seen = new Set<number>();
    // No node has a slot in the first 30 seconds.
    for (const _ of upTo(66)) {
      const now = turns.flatMap((turn, at) => (turn.waitMs() === 0 ? [at] : []));
      expect(now.length).toBeLessThanOrEqual(Math.ceil(count / 10));
      for (const at of now) seen.add(at);
      await clock.advance(STEP_MS);
    }
    expect(seen.size).toBe(count);
  },
);

test('a partitioned node keeps its slot, and a newly started node has none yet', () => {
  const clock = new FakeClock();
  let members = ['a', 'b', 'c'].map((name) => viewOf(name, 'alive'));
  const turn = new RemediationSlot({ clock, nodes: { members: () => members, nodeId: idOf('c') } });
  expect(turn.waitMs()).toBe(60_000);
  members = ['a', 'b', 'c'].map((name) => viewOf(name, name === 'c' ? 'alive' : 'dead'));
  expect(turn.waitMs()).toBe(60_000);
  const missing = () => new Missing('too early');
  const early = new RemediationSlot({ clock, nodes: { members: missing, nodeId: idOf('c') } });
  expect(early.waitMs()).toBeGreaterThan(0);
  turn.take();
  expect(turn.waitMs()).toBe(0);
});

let rig: ComplianceRig | undefined;
afterEach(() => rig?.stop());

test('a rule reports that it is waiting and remediates in its slot, not at its next interval', async () => {
  rig = new ComplianceRig();
  const { machine, clock, open } = rig;
  rig.members = ['a', 'b', 'self'].map((name) => viewOf(name, 'alive'));
  rig.load({
    motd: 'summary: x\nmode: enforce\ninterval: 1h\nrule:\n  file-content: {file: /etc/motd, content: hello}\n',
  });
  const rule = () => open.compliance.reports()[0]?.rules[0];
  await clock.advance(2_000);
  await vi.waitFor(() => expect(rule()?.reason).toBe(WAITS_FOR_TURN), 60_000);
  expect(machine.text('/etc/motd')).toBeUndefined();
  await clock.advance(60_000);
  await vi.waitFor(() => expect(rule()?.state).toBe('fixed'), 60_000);
  expect(machine.text('/etc/motd')).toContain('hello');
});
