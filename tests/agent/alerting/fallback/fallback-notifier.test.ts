import { expect, test } from 'vitest';
import { dispatcherSettings } from '@/agent/alerting/fallback/dispatcher-settings';
import { FallbackNotifier } from '@/agent/alerting/fallback/fallback-notifier';
import { ProblemRegistry } from '@/agent/alerting/fallback/problem-registry';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { seededRandom } from '@/common/base/random';
import type { DeliveryOutcome } from '@/common/node/delivery/delivery-outcome';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf, viewOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

const STEPS = [{ afterMs: 0, channelIds: ['ops'] }];
const PLAN = {
  sourceName: 'ops',
  routes: [alertRoute.parse({ name: 'all', matcher: {}, steps: STEPS, gatherMs: 0 })],
  silences: [],
  roles: [],
  channels: [
    { id: 'ops', name: 'ops', kind: 'webhook' as const, values: {}, terms: channelTerms.parse({}) },
  ],
};

test('every stop call waits until the notification log is written', async () => {
  const happened: string[] = [];
  let arrive: (outcome: DeliveryOutcome) => void = () => {};
  const sending = new Promise<DeliveryOutcome>((resolve) => {
    arrive = resolve;
  });
  const problems = new ProblemRegistry();
  const telling = new FallbackNotifier({
    isAgentStopped: () => false,
    ...{ clock: new FakeClock(), random: seededRandom(1), log: new QuietLog(), problems },
    ...{ courier: () => sending, notes: () => [], notificationLog: () => NOTHING_SAVED },
    onNotified: () => happened.push('written'),
  });
  const members = [viewOf(1)];
  const about = { sinceMs: 0, text: 'full', isFlapping: false } as const;
  problems.note(
    memberIdOf(1),
    {
      problems: [{ check: 'linux.disks', severity: 'critical', ...about }],
    },
    0,
  );
  telling.look(dispatcherSettings(PLAN, members), members);

  const ends = ['first', 'second'].map((who) => telling.close().then(() => happened.push(who)));
  arrive({ is: 'delivered', response: '' });
  await Promise.all(ends);
  expect(happened[0]).toBe('written');
});
