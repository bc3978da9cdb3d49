import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { titleOf } from '@/common/alerting/engine/title';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import {
  deleteExternalAlerts,
  resolveExternalAlerts,
  saveExternalAlerts,
} from '@/server/alerting/external-alert-store';
import { aboutNoNode } from '@/server/alerting/external-condition-queries';
import { isEvaluated } from '@/server/alerting/rules/rule-alerts';
import { AlertRig } from './alert-rig';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
beforeEach(() => rig.reset());
afterAll(() => rig[Symbol.asyncDispose]());

const monitor = (state: string) => () =>
  rig.database.query(
    `INSERT INTO "Monitor" (name, status, token) VALUES ('shop', $1::text::jsonb, 't')
     ON CONFLICT (name) DO UPDATE SET status = excluded.status`,
    [JSON.stringify({ state, sinceMs: rig.clock.wallMs(), output: state })],
  );
const removeMonitor = () => rig.database.query('DELETE FROM "Monitor"');

function fire() {
  const since = new Date(rig.clock.wallMs());
  const alert = { fingerprint: 'rule:1', name: 'Slow', severity: 'warning', since, saidAt: since };
  return saveExternalAlerts(
    rig.database,
    JSON.stringify([{ ...alert, text: 'slow', labels: {}, link: '' }]),
  );
}
const resolve = () => resolveExternalAlerts(rig.database, ['rule:1']);
const removeRule = () => deleteExternalAlerts(rig.database, ['rule:1']);

test.each([
  ['a monitor that is up', monitor('critical'), monitor('ok'), 'monitors.shop is OK again'],
  [
    'a paused monitor',
    monitor('critical'),
    monitor('pending'),
    'monitors.shop is no longer monitored',
  ],
  ['a removed monitor', monitor('critical'), removeMonitor, 'monitors.shop is no longer monitored'],
  ['a resolved rule', fire, resolve, 'rules.Slow is no longer firing'],
  ['a removed rule', fire, removeRule, 'rules.Slow is no longer monitored'],
])('only a good result is a recovery, also after a restart: %s', async (_, fail, end, title) => {
  await rig.addChannel('ops');
  await rig.route('ops');
  for (const step of [fail, end]) {
    await step();
    await rig.restart();
    for (let round = 0; round < 3; round++) await rig.pass(300_000);
  }
  expect(rig.receiver.titles).toEqual([expect.stringMatching(/^problem/), `recovery: ${title}`]);
});

test('an alert that fires again counts as new, and a repeat does not', async () => {
  expect([await fire(), await fire()]).toEqual([[{ isNew: true }], [{ isNew: false }]]);
  expect([await resolve(), await resolve()]).toEqual([1, 0]);
  expect(await fire()).toEqual([{ isNew: true }]);
});

test('a rule that failed or was removed does not count as evaluated', () => {
  const rules = [
    { name: 'Good', health: 'ok' },
    { name: 'Broken', health: 'err' },
  ];
  const names = ['Good', 'Broken', 'Removed', 'EvaluationFailed'];
  expect(
    names.filter((name) => isEvaluated(name, { rules } as unknown as RuleGroupStatus)),
  ).toEqual(['Good']);
  expect(names.filter((name) => isEvaluated(name, undefined))).toEqual([]);
});

test.each([
  ['alertmanager.A', 'alertmanager.A is no longer firing'],
  ['monitors.a rules.A', 'monitors.a is OK again and rules.A is no longer firing'],
  ['rules.A rules.B rules.C rules.D', '4 checks are no longer firing'],
  ['monitors.a monitors.b monitors.c rules.A', '4 checks are no longer firing'],
  ['monitors.a monitors.b monitors.c monitors.d', '4 checks are OK again'],
])('the end of %s claims OK only if it was measured', (checks, title) => {
  const subjects = checks.split(' ').map(
    (check) =>
      ({
        condition: { ...aboutNoNode(check, check), severity: 'ok', sinceMs: 0, text: '' },
        severity: 'warning',
        isFlapping: false,
      }) as const,
  );
  expect(titleOf(subjects, 'over')).toBe(title);
});
