import { expect, test } from 'vitest';
import { FlapFilter } from '@/agent/alerting/handlers/flap-filter';
import { isNotifiable } from '@/agent/alerting/handlers/is-notifiable';
import { afterResult, newCheckLifecycle } from '@/common/monitoring/check-lifecycle';
import { checkRan } from '../../../support/shipped-handlers';

const STATES = ['ok', 'warning', 'critical', 'unknown'];
const POLICY = {
  ...{ attempts: 1, forMs: 0, delay: null, staleAfterMs: 600_000 },
  ...{ flapHighPercent: 30, flapLowPercent: 25 },
};

/**
 * Notifications for a check that starts OK, fails every other minute for the given number of
 * changes, then stays stable.
 */
function heard(changes: number): readonly string[] {
  const calm = new FlapFilter();
  const flapping = Array.from({ length: changes }, (_, at) => (at % 2 === 0 ? 'critical' : 'ok'));
  const last = flapping.at(-1) ?? 'ok';
  const found = [...Array(25).fill('ok'), ...flapping, ...Array(60).fill(last)];
  let life = newCheckLifecycle({ nowMs: 0, wallMs: 0 });
  return found.flatMap((state, minute) => {
    const result = { state, output: '', perfdata: [], durationMs: 1, holds: false };
    const at = { nowMs: minute * 60_000, wallMs: minute * 60_000 };
    const step = afterResult(life, result, POLICY, at);
    life = step.life;
    const { check } = checkRan('ok', life.state, '');
    const report = { ...check, isFlapping: life.isFlapping };
    const before = calm.before(
      report,
      step.events.map((event) => ({ check: report.id, ...event })),
    );
    return isNotifiable({ on: 'check', check: report, before }, STATES) ? [life.state] : [];
  });
}

test('the last notification matches the final check state after any number of changes', () => {
  for (let changes = 1; changes < 30; changes++) {
    expect([changes, heard(changes).at(-1)]).toEqual([
      changes,
      changes % 2 === 0 ? 'ok' : 'critical',
    ]);
  }
});

test('notifications are suppressed while a check flaps', () => {
  expect(heard(29).length).toBeLessThan(10);
});
