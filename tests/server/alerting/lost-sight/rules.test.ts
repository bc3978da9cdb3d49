import { expect, test, vi } from 'vitest';
import { parseRuleFile } from '@/common/metrics/rules/rule-file';
import { RuleJob } from '@/server/metric-rules/rule-job';
import { HELD } from '@/server/platform/jobs/claims';
import { quietLog } from '../../../support/test-database';
import { AlertRig } from '../alert-rig';

const FILE = 'shop/rules/a.yaml';
const [GROUP] = parseRuleFile(FILE, 'groups: [{ name: a, rules: [{ alert: Slow, expr: up }] }]');

test.each([
  [
    'its file no longer loads',
    [{ ...GROUP, name: FILE, error: 'invalid' }],
    false,
    ['EvaluationFailed', 'Slow'],
  ],
  ['a full disk rejects its samples', [GROUP], true, ['Slow']],
  ['its series has ended', [GROUP], false, []],
  ['its file is removed', [], false, []],
])('the alerts of a Prometheus rule when %s', async (_, groups, isFull, names) => {
  await using rig = await AlertRig.start();
  const { database, clock, bus } = rig;
  const evaluate = async (deployed, result, full = false) => {
    const job = new RuleJob({
      ...{ clock, bus, claim: HELD, log: quietLog, origin: '' },
      database: { ...database, health: () => ({ full }) },
      deployed: { groups: async () => deployed },
      prometheus: { query: async () => ({ kind: 'vector', series: result }) },
      received: { takeFrom: async () => ({ problem: '' }) },
    });
    const scheduled = vi.spyOn(clock, 'after');
    job.start();
    await vi.waitFor(() => expect(scheduled).toHaveBeenCalled(), { timeout: 30_000 });
    scheduled.mockRestore();
    await job.stop();
    return (await database.prisma.alertExternal.findMany()).map(({ name }) => name).sort();
  };
  expect(await evaluate([GROUP], [{ labels: { job: 'shop' }, values: [1] }])).toEqual(['Slow']);
  expect(await evaluate(groups, [], isFull)).toEqual(names);
});
