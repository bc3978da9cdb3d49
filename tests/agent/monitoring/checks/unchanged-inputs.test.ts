import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Detection } from '@/agent/monitoring/detection/detection';
import { openNodeGroups } from '@/agent/monitoring/detection/open-node-groups';
import { createEvaluator } from '@/agent/monitoring/expression/evaluator';
import { grouped } from '@/common/base/grouped';
import { seededRandom } from '@/common/base/random';
import { QuietLog } from '@/tests/support/quiet-log';
import { checkFile, checkPack } from './check-file';
import { RunningChecks } from './running-checks';

const FULL = 'critical_if: "{{collector.shop.jobs}} > 5"';
const QUEUES = 'for_each: "{{collector.shop.queues}}"';
/** Two minutes after the start of the test clock. */
const DEADLINE_SECONDS = Date.UTC(2026, 0, 1, 0, 2) / 1_000;

const CHECKS = {
  plain: FULL,
  attempts: `${FULL}\nattempts: 3`,
  duration: `${FULL}\nfor: 100s`,
  recovery: `${FULL}\nrecover_if: "{{collector.shop.jobs}} < 1"`,
  conditional: `if: "{{collector.db.jobs}} > 0"\n${FULL}`,
  grouped: `if_group: db\n${FULL}`,
  both: `if_group: db\nif: "{{collector.shop.jobs}} > 0"\n${FULL}`,
  output: `${FULL}\nok_output: "the database has {{collector.db.jobs}} jobs"`,
  time: `critical_if: "now() > ${DEADLINE_SECONDS}"`,
  later: `if: "now() > ${DEADLINE_SECONDS}"\n${FULL}`,
  file: `critical_if: "not file_exists('/flag')"`,
  'if-file': `if: "file_exists('/flag')"\n${FULL}`,
  items: `${QUEUES}\ncritical_if: "{{item.value}} > 5"\nattempts: 2\nwhen_missing: critical`,
  'item-limit': `${QUEUES}\ncritical_if: "{{item.value}} > {{collector.db.jobs}}"`,
  'item-skip': `${QUEUES}\nskip_if: "{{collector.db.jobs}} > 5"\ncritical_if: "{{item.value}} > 5"`,
  'item-age': `${QUEUES}\nwarning_if: "{{item.seen_seconds}} > 70"`,
  'item-memory': `${QUEUES}\nremember_if: "{{item.value}} < 5"\nwarning_if: "{{item.remembered}}"`,
  'item-host': `for_each: "{'flag': file_exists('/flag')}"\ncritical_if: "not {{item.value}}"`,
};

function start(names: readonly (keyof typeof CHECKS)[], skips = true): RunningChecks {
  const files = names.map((name) => [name, `summary: Test\ninterval: 30s\n${CHECKS[name]}`]);
  return new RunningChecks(checkPack(Object.fromEntries(files)), skips);
}

test.each([1, 2, 3])('skipping changes no report, whatever happens (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const pick = <Value>(...values: Value[]) => values[Math.floor(random.next() * values.length)];
  const names = Object.keys(CHECKS) as (keyof typeof CHECKS)[];
  const agents = [start(names), start(names, false)];
  expect(agents[0].runner.reports()).toHaveLength(names.length);
  const values = () => ({
    jobs: pick(0, 3, 9),
    queues: pick({ a: 1 }, { a: 9, b: 1 }, { b: 1.5, a: 9 }, {}),
  });
  const states = new Set<string>();
  for (let step = 0; step < 30; step++) {
    const name = pick('shop', 'db');
    const data = pick(values(), values(), values(), 'error', 'not-eligible');
    const change = pick<(agent: RunningChecks) => unknown>(
      (agent) => Object.assign(agent.data, { [name]: data }),
      (agent) => Object.assign(agent.data, { [name]: data }),
      (agent) => delete agent.data[name],
      (agent) => agent.deleted.delete('/flag') || agent.deleted.add('/flag'),
      (agent) => Object.assign(agent, { dataMs: agent.dataMs ? undefined : agent.clock.wallMs() }),
    );
    const runs = pick(1, 2, 6);
    const reports = [];
    for (const agent of agents) {
      change(agent);
      // Checks run concurrently and a cached one ends first, so only each check's own order counts.
      const changes = grouped(await agent.collect(runs), (line) => line.split(' ')[0]);
      reports.push([changes, agent.runner.reports()]);
    }
    expect(reports[0], `step ${step}`).toEqual(reports[1]);
    for (const { state } of agents[0].runner.reports()) states.add(state);
  }
  expect([...states]).toEqual(expect.arrayContaining(['ok', 'critical', 'unknown', 'pending']));
});

test('unchanged data is not read again, and still counts towards attempts and durations', async () => {
  const agent = start(['attempts', 'duration', 'conditional']);
  const states = () => agent.runner.reports().map(({ state }) => state);
  agent.data = { shop: { jobs: 9 }, db: { jobs: 0 } };
  await agent.collect();
  const { reads } = agent;
  await agent.collect(2);
  expect(states()).toEqual(['critical', 'pending', 'pending']);
  await agent.collect(2);
  expect(states()).toEqual(['critical', 'critical', 'pending']);
  expect(agent.reads).toBe(reads);
});

test('a cached OK becomes unknown when its collector stops delivering', async () => {
  const agent = start(['plain']);
  agent.data = { shop: { jobs: 0 } };
  await agent.collect(2);
  agent.dataMs = agent.clock.wallMs();
  await agent.collect(7);
  expect(agent.runner.report('plain').state).toBe('unknown');
});

test('steady checks are saved every 15 minutes, and attempts within a minute', async () => {
  const agent = start(['duration']);
  // Each write has its own ID. File times are too coarse under a simulated clock.
  const saved = () => readFileSync(join(agent.directory, 'checks.json'), 'utf8');
  agent.data = { shop: { jobs: 0 } };
  await agent.collect(2);
  const first = saved();
  await agent.collect(25);
  expect(saved()).toBe(first);
  await agent.collect(6);
  const second = saved();
  expect(second).not.toBe(first);
  agent.data = { shop: { jobs: 9 } };
  await agent.collect(3);
  expect(agent.runner.report('duration').soft).not.toBeNull();
  expect(saved()).toBe(second);
  agent.crash();
  expect(agent.runner.report('duration').soft).not.toBeNull();
});

async function duringAttempts(): Promise<{ agent: RunningChecks; partial: string }> {
  const agent = start(['duration', 'item-limit']);
  agent.data = { shop: { jobs: 0, queues: { mail: 0 } }, db: { jobs: 1 } };
  await agent.collect(2);
  agent.data.shop = { jobs: 9, queues: { mail: 0 } };
  await agent.collect(3);
  return { agent, partial: join(agent.directory, 'checks.json.partial') };
}

test('only the check with attempts is written, and crashes lose neither kind', async () => {
  const { agent, partial } = await duringAttempts();
  expect(Object.keys(JSON.parse(readFileSync(partial, 'utf8')).checks)).toEqual(['test.duration']);
  for (let crash = 0; crash < 2; crash++) {
    agent.crash();
    expect(agent.runner.report('duration').soft?.state).toBe('critical');
    expect(agent.states('item-limit')).toEqual({ mail: 'ok' });
  }
});

test('earlier attempts never replace a later state', async () => {
  const { agent } = await duringAttempts();
  await agent.collect(2);
  agent.crash();
  expect(agent.runner.report('duration')).toMatchObject({ state: 'critical', soft: null });
});

test('the end of attempts is saved within a minute', async () => {
  const { agent } = await duringAttempts();
  agent.data.shop = { jobs: 0, queues: { mail: 0 } };
  await agent.collect(3);
  agent.crash();
  expect(agent.runner.report('duration')).toMatchObject({ state: 'ok', soft: null });
});

test.each(['', '{"version":1,', '[]'])('a partial file with "%s" loses no state', async (text) => {
  const { agent, partial } = await duringAttempts();
  writeFileSync(partial, text);
  agent.crash();
  expect(agent.runner.report('duration').state).toBe('ok');
  expect(agent.states('item-limit')).toEqual({ mail: 'ok' });
});

test('a detector that was skipped for hours keeps its group until its collector works again', async () => {
  const { clock, directory } = start([]);
  const [log, random] = [new QuietLog(), seededRandom(1)];
  const shop = { state: 'ok', reason: '', intervalMs: 60_000, pack: 'test', jobs: 0 };
  const data = () => ({
    atMs: clock.wallMs(),
    samples: [],
    facts: { jobs: shop.jobs },
    factsJson: `${shop.jobs}`,
  });
  const evaluator = createEvaluator({
    ...{ clock, random, host: {}, configuration: () => null },
    collectors: {
      names: () => [],
      report: () => shop,
      data: () => (shop.state === 'ok' ? data() : undefined),
    },
  });
  const groups = openNodeGroups({ clock, log, dataDirectory: directory });
  const collectorState = () => shop.state;
  const detection = new Detection({
    clock,
    random,
    log,
    evaluator,
    groups,
    collectorState,
    onChange() {},
  });
  const text = 'summary: Busy\nif: "{{collector.shop.jobs}} > 0"\ngroups: [busy]\ninterval: 60s';
  const detectors = [{ ...checkFile('busy', text), kind: 'detectors' }];
  detection.load([{ name: 'test', parameters: [], files: { detectors } }]);
  const isBusyAfter = async (minutes: number) => {
    for (let at = 0; at < minutes; at++) {
      detection.collectorRan('shop');
      await clock.advance(60_000);
    }
    return groups.names().has('busy');
  };
  expect(await isBusyAfter(3)).toBe(false);
  shop.jobs = 1;
  expect(await isBusyAfter(1)).toBe(true);
  expect(await isBusyAfter(120)).toBe(true);
  shop.state = 'error';
  expect(await isBusyAfter(55)).toBe(true);
  expect(await isBusyAfter(10)).toBe(true);
  Object.assign(shop, { state: 'ok', jobs: 0 });
  expect(await isBusyAfter(1)).toBe(false);
});
