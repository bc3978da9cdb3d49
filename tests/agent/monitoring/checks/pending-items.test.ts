import { expect, test } from 'vitest';
import { problemReportOf } from '@/agent/alerting/fallback/problem-registry';
import { ITEM_LIMITS } from '@/common/monitoring/check';
import { checkSignals, worseSignals } from '@/common/monitoring/health-signals';
import { checkPack } from './check-file';
import { RunningChecks } from './running-checks';

const QUEUES = `summary: Queues
interval: 30s
if: "len({{collector.shop.queues}}) >= 0"
for_each: "{{collector.shop.queues}}"
skip_if: "is_missing({{item.jobs}})"
critical_if: "{{item.jobs}} > 10"
ok_output: "{{item.name}} has {{item.jobs}} jobs"
critical_output: "{{item.name}} has {{item.jobs}} jobs"
`;
const [IDLE, FULL, NEW] = [{ jobs: 0 }, { jobs: 20 }, { pending_reason: 'being created' }];

function start(extra = '') {
  const agent = new RunningChecks(checkPack({ queues: QUEUES + extra }));
  const see = (queues: object) => {
    agent.data = { shop: { queues } };
    return agent.collect(2);
  };
  return { agent, see, report: () => agent.runner.report('queues') };
}

test('a pending item makes its check pending, unless another one fails', async () => {
  const { agent, see, report } = start();
  await see({ mail: IDLE, pdf: IDLE });
  expect(await see({ mail: IDLE, pdf: NEW })).toEqual([]);
  expect(report()).toMatchObject({ state: 'pending', output: 'pdf: being created' });
  await see({ mail: FULL, pdf: NEW });
  expect(report()).toMatchObject({ state: 'critical', output: 'mail has 20 jobs' });
  await see({ mail: IDLE, pdf: NEW });
  await see({ mail: IDLE, pdf: IDLE });
  const states = agent.runner.history().map(({ to }) => to);
  expect(states).toEqual(['ok', 'pending', 'critical', 'pending', 'ok']);
});

test('it does not end an open problem', async () => {
  const { see, report } = start();
  await see({ pdf: FULL });
  expect(await see({ pdf: NEW })).toEqual([]);
  expect(report().state).toBe('critical');
});

test.each([
  ['is skipped', { pdf: {} }, ''],
  ['is skipped in a check with memory', { pdf: {} }, 'when_missing: critical\n'],
  ['leaves the list without having been measured', {}, 'when_missing: critical\n'],
])('it ends if it %s', async (_, queues, extra) => {
  const { see, report } = start(extra);
  await see({ pdf: NEW });
  expect(await see(queues)).toEqual([]);
  expect(report()).toMatchObject({ state: 'ok', items: [] });
});

test('it survives a restart that has no data yet', async () => {
  const { agent, see, report } = start();
  await see({ pdf: NEW });
  agent.data = {};
  agent.restart();
  await agent.collect();
  expect(report()).toMatchObject({ state: 'pending', applies: true, items: [{ name: 'pdf' }] });
});

test('it delays neither a rollout nor the end of an alert without a server', async () => {
  const { see, report } = start();
  await see({ mail: IDLE, pdf: NEW });
  expect(worseSignals({}, checkSignals(report()), 'ok')).toEqual([]);
  expect(problemReportOf('abc', [report()]).subjects).toMatchObject({
    passing: [expect.stringMatching(/:mail$/)],
    undecided: [],
  });
});

test('pending items count towards the limit', async () => {
  const { see, report } = start();
  const names = Array.from({ length: ITEM_LIMITS.count + 5 }, (_, at) => `q${at}`);
  const changes = await see(Object.fromEntries(names.map((name) => [name, NEW])));
  expect(changes).toEqual([expect.stringContaining('leaves 5 unchecked')]);
  expect(report().items).toHaveLength(ITEM_LIMITS.count + 1);
});
