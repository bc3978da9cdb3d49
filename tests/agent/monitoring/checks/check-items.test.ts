import { describe, expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { forgetItem } from '@/agent/monitoring/forget-item';
import { checkSubjects } from '@/common/alerting/check-subjects';
import { seededRandom } from '@/common/base/random';
import { overrideLine } from '@/common/monitoring/check-override';
import { nodeCheckFiles } from '@/server/packs/forms/custom-check-files';
import { overridesIn } from '@/server/packs/forms/threshold-files';
import { checkFile, checkPack, language } from './check-file';
import { RunningChecks } from './running-checks';

const QUEUES = `summary: Queues
interval: 30s
if: "len({{collector.shop.queues}}) >= 0"
for_each: "{{collector.shop.queues}}"
critical_if: "{{item.value}} > {{parameters.limit}}"
ok_output: "{{item.name}} has {{item.value}} jobs"
critical_output: "{{item.name}} has {{item.value}} jobs"
attempts: 2
`;

function packOf(definition: string, overrides: string[] = []) {
  const parameters = [
    { name: 'limit', value: 10, level: 'core', definition: {} },
    { name: 'check_overrides', value: overrides, level: 'global', definition: {} },
  ];
  return { ...checkPack({ queues: definition }), parameters };
}

function start(extra = '', overrides: string[] = []) {
  const agent = new RunningChecks(packOf(QUEUES + extra, overrides));
  const see = (queues: unknown, times = 2) => {
    agent.data = { shop: { queues } };
    return agent.collect(times);
  };
  const report = () => agent.runner.report('queues');
  const failing = () => checkSubjects(report()).filter(({ severity }) => severity !== 'ok');
  return { agent, see, report, failing };
}

describe('items', () => {
  test('fail and recover separately, and the check is the worst of them', async () => {
    const { agent, see, report, failing } = start();
    expect(await see({ mail: 1, pdf: 1 })).toEqual([]);
    expect(await see({ mail: 20, pdf: 1 })).toEqual(['queues critical: mail has 20 jobs']);
    expect(await see({ mail: 20, pdf: 30 }, 1)).toEqual([]);
    expect(await agent.collect()).toEqual(['queues critical: pdf has 30 jobs']);
    expect(failing().map(({ item }) => item)).toEqual(['mail', 'pdf']);
    expect(await see({ mail: 1, pdf: 30 })).toEqual(['queues ok: mail has 1 jobs']);
    expect(report()).toMatchObject({ state: 'critical', output: 'pdf has 30 jobs' });
    expect(agent.runner.history().map(({ to }) => to)).toEqual(['ok', 'critical']);
    expect(agent.runner.history('mail').map(({ to }) => to)).toEqual(['critical', 'ok']);
    expect(JSON.stringify((await agent.runner.explain('queues')).parts)).toContain('item pdf');
  });

  test.each([
    [['queues item=Mail limit=50'], { mail: 'ok', pdf: 'critical' }],
    [['queues mount=mail enabled=false'], { pdf: 'critical' }],
    [['queues enabled=false', 'queues item=pdf enabled=true'], { pdf: 'critical' }],
    [['queues item=pdf limit=5', 'queues limit=50'], { mail: 'ok', pdf: 'critical' }],
  ])('follow the overrides %j', async (overrides, states) => {
    const { agent, see } = start('', overrides);
    await see({ mail: 20, pdf: 20 });
    expect(agent.states('queues')).toEqual(states);
  });

  test('keep their problems while the list cannot be read, also across a restart', async () => {
    const { agent, see, failing } = start('when_missing: ok');
    await see({ mail: 20, pdf: 1 });
    agent.data = { shop: 'error' };
    expect(await agent.collect(3)).toEqual([]);
    agent.restart();
    expect(
      failing().map(({ item, severity, neverWorked }) => [item, severity, neverWorked]),
    ).toEqual([
      [undefined, 'unknown', undefined],
      ['mail', 'critical', undefined],
    ]);
    expect(await see({ mail: 20 })).toEqual([]);
    expect(failing()).toHaveLength(1);
  });

  test('keep their problems while their service is down', async () => {
    const { agent, see, report } = start();
    await see({ mail: 20 });
    agent.data = { shop: { available: 0 } };
    expect(await agent.collect(10)).toEqual([]);
    expect(report()).toMatchObject({ applies: true, state: 'critical' });
  });

  test('that are skipped keep their problem, and are not shown as OK', async () => {
    const { agent, see } = start('skip_if: "{{item.value}} == None"');
    await see({ mail: 20, pdf: 1 });
    expect(await see({ mail: null, pdf: null }, 5)).toEqual([]);
    expect(agent.states('queues')).toEqual({ mail: 'critical' });
  });

  test('continue a problem from before the check had items', async () => {
    const { agent, see } = start();
    agent.runner.load([packOf('summary: Queues\ncritical_if: "True"')]);
    await see({ mail: 20, pdf: 1 });
    agent.restart();
    await agent.collect(3);
    expect(agent.runner.history().map(({ to }) => to)).toEqual(['critical']);
    expect(agent.states('queues')).toEqual({ mail: 'critical', pdf: 'ok' });
  });

  test('beyond the limit are counted in a warning', async () => {
    const { see } = start();
    const many = Array.from({ length: 1_005 }, (_, at) => [`${'q'.repeat(300)}${at}`, 1]);
    expect(await see(Object.fromEntries(many))).toEqual([
      expect.stringContaining('warning: the item limit of 1000 leaves 5 unchecked'),
    ]);
  });

  test.each([
    ['text', 'expected a list or a mapping, found a string'],
    [[{ size: 1 }], 'entry 1: expected a name'],
    [['a', null], 'entry 2: expected a name'],
    [[''], 'entry 1: expected a name'],
  ])('from %j make the check unknown', async (queues, text) => {
    const { see, report } = start();
    await see(queues);
    expect(report()).toMatchObject({
      state: 'unknown',
      neverWorked: true,
      output: expect.stringContaining(text),
    });
  });

  test('of a YAML list each run the program, with the name as one argument', async () => {
    const { runner } = new RunningChecks(
      packOf(`summary: Sites
for_each: [{ name: 'a"; {{b}}', code: 0, tls: true }, { name: é, code: 2, more: { x: null } }]
run: [sh, -c, 'echo "saw $0|time=1s"; exit $1', "{{item.name}}", "{{item.code}}"]`),
    );
    expect(await runner.run('queues')).toMatchObject({
      state: 'critical',
      items: [
        { name: 'é', output: 'saw é' },
        { state: 'ok', output: 'saw a"; {{b}}' },
      ],
      perfdata: [{ label: 'a"; {{b}} time' }, { label: 'é time' }],
    });
  });

  test.each([
    ['critical_if: "1"\nwhen_missing: keep', 'when_missing requires for_each'],
    ['critical_if: "1"\nfor_each: [a]\nwhen_missing: never', 'when_missing'],
    ['passive: true\nfor_each: [a]', 'not allowed with passive'],
    ['critical_if: "{{item.size}} > 1"', 'item'],
    ['critical_if: "1"\nfor_each: [a]\nif: "{{item.name}}"', 'yaml:if'],
    ['critical_if: "1"\nfor_each: "["', 'yaml:for_each'],
  ])('are rejected in %j', (text, error) => {
    expect(() => compileCheck(checkFile('a', `summary: A\n${text}`), language)).toThrow(error);
  });
});

describe('an item that leaves the list', () => {
  test.each([
    ['forget', {}],
    ['ok', { mail: 'ok' }],
    ['keep', { mail: 'critical' }],
    ['warning', { mail: 'warning', pdf: 'warning' }],
    ['critical', { mail: 'critical', pdf: 'critical' }],
  ])('follows when_missing: %s, even if the agent was stopped', async (mode, states) => {
    const { agent, see } = start(`when_missing: ${mode}`);
    await see({ mail: 20, pdf: 1 });
    agent.restart();
    await see({}, 30);
    expect(agent.states('queues')).toEqual(states);
  });

  test('is missing only once it was learned, also when its collector finds nothing', async () => {
    const { agent, see } = start(
      'when_missing: critical\nremember_if: "{{item.initial}} or {{item.seen_seconds}} >= 120"',
    );
    await see({ first: 1 }, 1);
    await see({ first: 1, old: 1 }, 3);
    agent.restart();
    await see({ first: 1, old: 1, brief: 1 }, 4);
    agent.data = { shop: 'not-eligible' };
    expect(await agent.collect(2)).toEqual([
      'queues critical: first is missing',
      'queues critical: old is missing',
    ]);
  });

  test('can be forgotten for good, without a recovery', async () => {
    const { agent, see, report } = start('when_missing: critical');
    const forget = (name: string) =>
      forgetItem({ checks: agent.runner, memory: new CollectorMemory() }, name);
    await see({ 'mail.service': 1, pdf: 1 });
    await see({ pdf: 1 });
    expect(() => forget('pdf')).toThrow('pdf was present');
    expect(() => forget('male')).toThrow('You can forget: mail.service.');
    expect(forget('mail')).toEqual(['test.queues']);
    expect(report().state).toBe('ok');
    agent.restart();
    expect(await agent.collect(5)).toEqual([
      'queues pending: no longer checked: forgotten by an operator',
    ]);
  });

  test.each(['forget', 'keep', 'critical'])('with %s recovers only when measured', async (mode) => {
    const { agent } = start(`when_missing: ${mode}`);
    const random = seededRandom(5);
    const inputs = [
      { queues: { mail: 1 } },
      { queues: { mail: 20 } },
      { queues: { mail: 'x' } },
      { queues: {} },
      { available: 0 },
      'error',
      'not-eligible',
    ];
    const causes = new Set();
    for (let step = 0; step < 150; step++) {
      agent.data = { shop: inputs[Math.floor(random.next() * inputs.length)] };
      if (random.next() < 0.1) agent.restart();
      if ((await agent.collect(2)).some((line) => line.startsWith('queues ok')))
        causes.add(agent.data.shop);
    }
    expect([...causes]).toEqual([inputs[0]]);
  });
});

test.each([
  [['*'], { a: 20, b: 1 }],
  [['*', 'size'], { a: { size: 20 }, b: { size: 1 }, c: {} }],
  [['*', '*'], { a: { x: 1, y: 20 }, b: { x: 1 } }],
])('a check from the form on %j has one state per match', async (path, queues) => {
  const form = {
    kind: 'node',
    name: 'q',
    summary: 'Q',
    group: '',
    direction: 'above',
    warning: 10,
    critical: null,
    for: '0s',
  };
  const [{ text }] = nodeCheckFiles(
    { ...form, path: ['shop', 'queues', ...path] },
    new Map(),
    true,
  );
  const agent = new RunningChecks(packOf(text.replaceAll('q_warning', 'limit')));
  agent.data = { shop: { queues } };
  expect(await agent.collect()).toEqual([
    `queues warning: a: shop.queues.${path.join('.')} is 20 (threshold 10)`,
  ]);
  expect(agent.states('queues')).toEqual({ a: 'warning', b: 'ok' });
});

test.each([
  ['abc', { a: 'warning', b: 'ok' }],
  ['other', {}],
  [undefined, { a: 'warning', b: 'ok' }],
])('a usage check for the node %s replaces the scope of a removed one', async (nodeId, states) => {
  const form = {
    name: 'queues',
    summary: 'Q',
    group: '',
    direction: 'above',
    warning: 10,
    critical: null,
    for: '0s',
    path: ['shop', 'idle', '*'],
    complement: true,
  };
  const [, left] = nodeCheckFiles({ ...form, nodeId: 'removed' }, new Map(), true);
  const [check, parameters] = nodeCheckFiles(
    { ...form, nodeId },
    new Map([[left.path, left.text]]),
    true,
  );
  const overrides = overridesIn(parameters.text, 'global').map(overrideLine);
  const agent = new RunningChecks(
    packOf(check.text.replaceAll('queues_warning', 'limit'), overrides),
  );
  agent.data = { shop: { idle: { a: 5, b: 95 } } };
  await agent.collect();
  expect(agent.states('queues')).toEqual(states);
});

test.each(['', 'if_group: shop\n'])(
  'after a restart, only a check with a state waits for its collector: %j',
  async (extra) => {
    const { agent, see, report } = start(extra);
    agent.runner.groupsChanged();
    await agent.clock.advance(1_000);
    agent.restart();
    agent.runner.groupsChanged();
    await agent.clock.advance(1_000);
    expect(report().applies).toBe(false);

    await see({ a: 20 });
    agent.data = {};
    agent.restart();
    agent.runner.groupsChanged();
    await agent.clock.advance(1_000);
    expect(report()).toMatchObject({ applies: true, state: 'critical' });
  },
);
