import { expect, test, vi } from 'vitest';
import { ReportAcceptance } from '@/agent/uplink/report-acceptance';
import { AppError } from '@/common/base/errors';
import { FakeClock } from '../../support/fake-clock';

const SAMPLES = { checks: [] };
const STATUS = { checks: [{ check: 'linux.disks' }] };
const TAKEN = { kind: 'taken', reason: '' };

test.each(['busy', 'failed', 'refused', 'unanswered'])(
  '%s reports are a rejection until one is accepted',
  (kind) => {
    const clock = new FakeClock();
    const acceptance = new ReportAcceptance(clock);
    const startMs = clock.nowMs();
    acceptance.onResumed = vi.fn();
    if (kind === 'unanswered') acceptance.noteEnd(new AppError('UNREACHABLE', 'No.'));
    else acceptance.noteResponse(SAMPLES, { kind, reason: 'No.' });
    expect(acceptance.rejection).toBeUndefined();
    clock.freeze(20_000);
    expect(acceptance.rejection).toEqual({
      text: 'No.',
      code: '',
      hasResponded: kind !== 'unanswered',
    });
    acceptance.noteResponse(SAMPLES, TAKEN);
    acceptance.noteResponse(SAMPLES, TAKEN);
    expect(acceptance.rejection).toBeUndefined();
    expect(acceptance.onResumed.mock.calls).toEqual([[startMs]]);
  },
);

test('accepted samples do not hide a rejected check status', () => {
  const acceptance = new ReportAcceptance(new FakeClock());
  acceptance.noteResponse(STATUS, { kind: 'refused', reason: 'No.' });
  acceptance.noteResponse(SAMPLES, TAKEN);
  expect([...acceptance.rejectedChecks]).toEqual([['linux.disks', 'No.']]);
  acceptance.noteResponse(STATUS, TAKEN);
  expect([...acceptance.rejectedChecks]).toEqual([]);
});

test('the backlog of an earlier run makes all statuses repeat, once', () => {
  const acceptance = new ReportAcceptance(new FakeClock());
  acceptance.onResumed = vi.fn();
  acceptance.noteEarlierRun();
  acceptance.noteEarlierRun();
  expect(acceptance.onResumed.mock.calls).toEqual([[Number.NEGATIVE_INFINITY]]);
});
