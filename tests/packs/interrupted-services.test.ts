import { describe, expect, test } from 'vitest';
import { RunningChecks } from '../agent/monitoring/checks/running-checks';
import { shippedPack } from '../support/pack-parameters';

const DOWN = { available: 0, problem: 'connection refused' };
const cluster = (port: number, write_problem = '') => ({
  name: `postgresql:${port}`,
  standby: false,
  write_problem,
});
const RUNNING = {
  mysql: (read_only: boolean) => ({ mysql: { available: 1, product: 'MariaDB', read_only } }),
  postgresql: (isReadOnly: boolean) => ({
    postgresql: { limited: 'no role' },
    postgresql_clusters: { clusters: [cluster(5432, isReadOnly ? 'read-only' : '')] },
  }),
};

describe.each([
  ['mysql', 'is down', { mysql: DOWN }, 20],
  ['mysql', 'cannot be read', { mysql: 'error' }, 20],
  ['mysql', 'has not started after a boot', { mysql: 'not-eligible' }, 3],
  ['postgresql', 'is down', { postgresql: DOWN, postgresql_clusters: 'not-eligible' }, 20],
  ['postgresql', 'restarts', { postgresql_clusters: 'not-eligible' }, 3],
  ['postgresql', 'cannot be read', { postgresql_clusters: 'error' }, 20],
])('%s %s for a while', (pack, _, interruption, runs) => {
  test.each([true, false])('and is then read-only (already before: %s)', async (wasReadOnly) => {
    const agent = new RunningChecks(shippedPack(pack));
    const states = async (data: object, times = 5) => {
      Object.assign(agent.data, data);
      await agent.collect(times);
      return Object.values(agent.states('writes'));
    };
    expect(await states(RUNNING[pack](false))).toEqual(['ok']);
    const before = await states(RUNNING[pack](wasReadOnly));
    agent.restart();
    expect(await states(interruption, runs)).toEqual(before);
    expect(await states(RUNNING[pack](true))).toEqual(['critical']);
  });
});

test('the check ends once its service has gone for good', async () => {
  const agent = new RunningChecks(shippedPack('mysql'));
  for (const data of [RUNNING.mysql(false), RUNNING.mysql(true), { mysql: 'not-eligible' }]) {
    agent.data = data;
    await agent.collect(9);
  }
  expect(agent.runner.report('writes').applies).toBe(false);
});
