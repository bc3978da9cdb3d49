import { expect, test } from 'vitest';
import { checkPack } from './check-file';
import { RunningChecks } from './running-checks';

async function restartedWithProblem(settings: string) {
  const rate = `summary: A rate\nwarning_if: "{{collector.a.rate}} > 0"\nattempts: 1\n${settings}`;
  const agent = new RunningChecks(checkPack({ rate }));
  agent.data = { a: { rate: 1 } };
  await agent.collect();
  expect(agent.runner.report('rate').state).toBe('warning');
  agent.restart();
  return agent;
}

test.each(['unknown_if_missing: false', 'if: "{{collector.a.rate}} >= 0"'])(
  'a restored problem with %s waits for the second collector run',
  async (settings) => {
    const agent = await restartedWithProblem(settings);
    agent.data = { a: {} };
    await agent.collect();
    expect(agent.runner.report('rate')).toMatchObject({ state: 'warning', applies: true });
    agent.data = { a: { rate: 0 } };
    agent.runner.collectorRan('a');
    expect((await agent.runner.run('rate')).state).toBe('ok');
  },
);

test('a restored problem with an infrequent collector is evaluated when the warm-up ends', async () => {
  const agent = await restartedWithProblem('unknown_if_missing: false\ninterval: 1h');
  agent.data = { a: { rate: 0 } };
  await agent.collect();
  await agent.clock.advance(31_000);
  await new Promise(setImmediate);
  expect(agent.runner.report('rate').state).toBe('ok');
});

function beforeFirstCollection(settings: string) {
  const rate = `summary: A rate\ncritical_if: "{{collector.a.rate}} > 0"\n${settings}`;
  const agent = new RunningChecks(checkPack({ rate }));
  agent.data = { a: 'pending' };
  return agent;
}

test.each(['attempts: 1', 'attempts: 1\ninterval: 1s', 'attempts: 2'])(
  'a new check with %j is not unknown before its collector has run',
  async (settings) => {
    const agent = beforeFirstCollection(settings);
    await agent.runner.run('rate');
    expect((await agent.runner.run('rate')).state).toBe('pending');
    agent.data = { a: { rate: 1 } };
    await agent.collect(2);
    expect(agent.runner.report('rate').state).toBe('critical');
  },
);

test('a new check is unknown if its collector has not run by the end of the warm-up', async () => {
  const agent = beforeFirstCollection('attempts: 1');
  await agent.collect(5);
  expect(agent.runner.report('rate').state).toBe('unknown');
});

const LATE_SETTINGS = [
  'unknown_if_missing: false',
  'if: "{{collector.a.rate}} >= 0"',
  'if: "not is_missing({{collector.a.rate}})"',
];

/** Lets time pass without the end of a collector's run, as on a starved host. */
async function stall(agent: RunningChecks, seconds: number) {
  agent.data = { a: 'pending' };
  for (let passed = 0; passed < seconds; passed += 5) {
    await agent.clock.advance(5_000);
    await new Promise(setImmediate);
  }
}

test.each(LATE_SETTINGS)(
  'a restored problem with %s outlasts a late collector, and its first run without rates',
  async (settings) => {
    const agent = await restartedWithProblem(`${settings}\ninterval: 1m`);
    await stall(agent, 100);
    expect(await agent.runner.run('rate')).toMatchObject({ state: 'warning', applies: true });
    agent.data = { a: {} };
    await agent.collect();
    expect(await agent.runner.run('rate')).toMatchObject({ state: 'warning', applies: true });
    agent.data = { a: { rate: 0 } };
    agent.runner.collectorRan('a');
    expect((await agent.runner.run('rate')).state).toBe('ok');
  },
);

test.each(LATE_SETTINGS)(
  'a problem with %s stays open while its collector starts again',
  async (settings) => {
    const agent = await restartedWithProblem(settings);
    agent.data = { a: { rate: 1 } };
    await agent.collect(4);
    await stall(agent, 10);
    expect(await agent.runner.run('rate')).toMatchObject({ state: 'warning', applies: true });
  },
);

test.each(LATE_SETTINGS)(
  'a check with %s is stale if its collector never runs',
  async (settings) => {
    const agent = await restartedWithProblem(settings);
    await stall(agent, 900);
    expect(agent.runner.report('rate')).toMatchObject({ state: 'stale', applies: true });
  },
);

test('restored items outlast a late collector', async () => {
  const links = `summary: Links
if: "len({{collector.a.links}}) > 0"
for_each: "{{collector.a.links}}"
critical_if: "{{item.is_down}}"
attempts: 1`;
  const agent = new RunningChecks(checkPack({ links }));
  agent.data = { a: { links: [{ name: 'eth0', is_down: true }] } };
  await agent.collect();
  agent.restart();
  await stall(agent, 100);
  await agent.runner.run('links');
  expect(agent.states('links')).toEqual({ eth0: 'critical' });
});
