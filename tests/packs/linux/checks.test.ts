import { describe, expect, test } from 'vitest';
import { validateCheck } from '@/agent/monitoring/checks/compiled-check';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { createLanguage } from '@/common/expression/function-table';
import { RunningChecks } from '@/tests/agent/monitoring/checks/running-checks';

const language = createLanguage();
const tree = loadPackTree({
  places: [{ level: 'core', path: 'packs' }],
  memory: new LastGoodCache(),
  validators: { checks: validateCheck(language) },
});

test('the bundled packs have no errors', () => {
  expect(tree.faults).toEqual([]);
});

/** A host with the given usage, in percent. */
function machine(used: number) {
  return {
    cpustats: { cpu_all: { '%idle': 100 - used } },
    memory: { phys_used: used },
    diskusage: { '/': { pct_used: 3 }, '/mnt/a.b': { pct_used: used } },
    loadaverage: { load5: (used / 10) * 4 },
    system: { cpu_count: 4 },
  };
}

describe('the checks of the pack linux', () => {
  const pack = tree.packs.find(({ name }) => name === 'linux');
  const files =
    pack?.files.checks.filter(({ name }) =>
      ['cpu', 'disks', 'load-average', 'memory'].includes(name),
    ) ?? [];
  if (pack === undefined || files.length !== 4)
    throw new Error('the pack linux has four usage checks');

  const judge = async ({ name }: (typeof files)[number], data: object) => {
    const agent = new RunningChecks(pack);
    agent.data = data;
    await agent.collect(14);
    return agent.runner.report(name);
  };

  test.each(files)('$name is OK on a healthy host', async (file) => {
    const found = await judge(file, machine(10));
    expect(found).toMatchObject({ state: 'ok', output: expect.stringMatching(/\d/) });
  });

  test.each(files)('$name is critical on an exhausted host and reports the value', async (file) => {
    const found = await judge(file, machine(99.5));
    expect(found.state).toBe('critical');
    expect(found.output).toMatch(/(99\.5|9\.95) .+ \(threshold (99|97|95|5)( %)?\)/);
  });

  test.each(files)('$name is unknown without data', async (file) => {
    expect((await judge(file, {})).state).toBe('unknown');
  });
});

test.each([
  [{ celsius: 60, critical_celsius: 100 }, { cpu: 'ok' }],
  [{ celsius: 96, critical_celsius: 100 }, { cpu: 'warning' }],
  [{ celsius: 85, critical_celsius: 84.85 }, { cpu: 'critical' }],
  [{ celsius: 40, critical_celsius: 0 }, { cpu: 'ok' }],
  [{ celsius: 127 }, {}],
])('a temperature of %j is %j', async (cpu, states) => {
  const agent = new RunningChecks(tree.packs.find(({ name }) => name === 'linux'));
  agent.data = { temperatures: { sensors: { cpu, board: { celsius: 40 } } } };
  await agent.collect();
  agent.data.temperatures.sensors.board.celsius = 106;
  await agent.collect(6);
  expect(agent.states('temperatures')).toEqual({ ...states, board: 'critical' });
});
