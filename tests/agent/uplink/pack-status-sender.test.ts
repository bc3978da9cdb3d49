import { expect, test, vi } from 'vitest';
import { PackStatusSender } from '@/agent/uplink/pack-status-sender';
import type { OutstandingStep } from '@/common/compliance/convergence';
import { type PacksApplied, packsApplied } from '@/common/protocol/pack-deployments';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

const STEP: OutstandingStep = {
  pack: 'a',
  rules: 'a.b',
  rule: 'c',
  code: 'failed',
  reason: '\0'.repeat(999),
};

test('sends only changes, including one made during a send, and retries a failure', async () => {
  const clock = new FakeClock();
  let steps = Array.from({ length: 300 }, () => STEP);
  const totals: unknown[] = [];
  const send = vi.fn(async (status: PacksApplied) => {
    totals.push(packsApplied.parse(status).outstanding?.total);
  });
  const sender = new PackStatusSender({
    clock,
    log: new QuietLog(),
    send,
    outstanding: () => steps,
  });
  await sender.sendChanges();
  sender.applied({ scopes: [] });
  steps = [];
  await clock.advance(1);
  await sender.sendChanges();
  expect(totals).toEqual([300, 0]);

  steps = [STEP];
  send.mockRejectedValueOnce(new Error('busy'));
  await sender.sendChanges();
  await clock.advance(5_000);
  expect(totals).toEqual([300, 0, 1]);
});
