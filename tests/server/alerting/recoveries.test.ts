import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import { titleOf } from '@/common/alerting/engine/title';
import { externalSubject } from '@/common/alerting/problem-sources';
import { serverOutage } from '@/common/alerting/server-outage';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import { rolledBackText } from '@/common/packs/rollout';
import { patchPlan } from '@/common/patching/patch-run';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { readAlertSettings } from '@/server/alerting/alert-settings-store';
import { resolveExternalAlerts, saveExternalAlerts } from '@/server/alerting/external-alert-store';
import { saveFallbackLog } from '@/server/alerting/fallback/fallback-log-store';
import { addEvidence } from '@/server/alerting/incidents/evidence-store';
import { findIncident } from '@/server/alerting/incidents/incident-detail-queries';
import { addRuleEvents } from '@/server/compliance/rule-event-store';
import { saveSwitch } from '@/server/compliance/switch-store';
import { findMeasured, unfilteredQuery } from '@/server/metric-rules/measured-alerts';
import type { FiringAlert } from '@/server/metric-rules/rule-alerts';
import { isEvaluated } from '@/server/metric-rules/rule-alerts';
import { addCheckEvents } from '@/server/monitoring/checks/check-event-store';
import { addRun, findRun, saveRun, updateHost } from '@/server/patching/patch-store';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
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

function fire() {
  const since = new Date(rig.clock.wallMs());
  const alert = { fingerprint: 'rule:1', name: 'Slow', severity: 'warning', since, saidAt: since };
  return saveExternalAlerts(rig.database, [{ ...alert, text: 'slow', labels: {}, link: '' }]);
}
const resolve = () => resolveExternalAlerts(rig.database, ['rule:1']);

test('a paused monitor has not recovered, also after a restart', async () => {
  await rig.addChannel('ops');
  await rig.route('ops');
  for (const step of [monitor('critical'), monitor('pending')]) {
    await step();
    await rig.restart();
    await settle();
  }
  expect(rig.receiver.titles).toEqual([
    expect.stringMatching(/^problem/),
    'closed: shop is no longer monitored',
  ]);
});

const plan = patchPlan.parse({ targets: '*', updates: { kind: 'all' } });

test.each([
  ['the same gaps', 'a: Skipped.', ['problem']],
  ['other gaps', 'b: Skipped.', ['problem', 'update']],
  ['no gaps', '', ['problem', 'recovery']],
])(
  "after a restart, a schedule's run with %s notifies only of a difference",
  async (_, gaps, kinds) => {
    await rig.addChannel('ops');
    await rig.route('ops');
    const add = (state: 'scheduled' | 'done', scheduleId: number | null, reason = '') => {
      const run = { plan, state, scheduleId, reason, author: 'Ada', untilMs: null };
      return addRun(rig.database, { ...run, createdMs: rig.clock.wallMs() }, []);
    };
    const schedule = await add('scheduled', null);
    for (const reason of ['a: Skipped.', gaps, gaps]) {
      await add('done', schedule, reason);
      await rig.restart();
      for (let round = 0; round < 2; round++) await rig.pass(300_000);
    }
    expect(rig.receiver.titles.map((title) => title.split(':')[0])).toEqual(kinds);
  },
);

/** `web` has installed its updates and waits in service for its reboot. */
async function waitForReboot() {
  const { database } = rig;
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.addNodes('web', 'db');
  const run = { plan, state: 'running', scheduleId: null, reason: '', author: 'Ada' } as const;
  const host = { nodeId: 'web', name: 'web', state: 'checking-roles', isTouched: true };
  const runId = await addRun(database, { ...run, untilMs: null, createdMs: 0 }, [host] as never);
  const end = async (state: 'stopped' | 'cancelled') =>
    saveRun(database, { ...(await findRun(database, runId)), state });
  return {
    stop: () => end('stopped'),
    cancel: () => end('cancelled'),
    pause: () => saveSwitch(database, 1, { by: 'Ada', reason: 'incident', atMs: 0 }),
    finish: () => updateHost(database, { runId, nodeId: 'web' }, { state: 'updated' }),
  };
}

test.each([
  ['linux.reboot-required', 'stop'],
  ['linux.reboot-required', 'cancel'],
  ['linux.reboot-required', 'pause'],
  ['linux.restart-required', 'finish'],
] as const)('%s does not notify during a patch turn, but after a %s', async (check, end) => {
  const ends = await waitForReboot();
  await rig.check('web', check, 'warning');
  await settle();
  expect(rig.receiver.titles).toEqual([]);
  await ends[end]();
  // The node reports no change.
  for (let round = 0; round < 2; round++) {
    rig.clock.freeze(10_000);
    await rig.report('web', 'db');
    await rig.desk.evaluate({ nodeIds: [], isOutside: false, isSettings: false });
    await rig.send();
  }
  expect(rig.receiver.titles).toEqual([expect.stringContaining(check)]);
});

test('a patch turn delays no other check or host, and its own reboot never notifies', async () => {
  const { finish } = await waitForReboot();
  await rig.check('web', 'linux.reboot-required', 'warning');
  await rig.check('web', 'linux.memory', 'warning');
  await rig.check('db', 'linux.restart-required', 'warning');
  await settle();
  await rig.check('web', 'linux.reboot-required', 'ok');
  await finish();
  await settle();
  const sent = JSON.stringify(rig.receiver.messages);
  expect(sent.match(/linux\.(?:memory|re\w+-required)/g)).toEqual(
    expect.arrayContaining(['linux.memory', 'linux.restart-required']),
  );
  expect(sent).not.toContain('linux.reboot-required');
});

test.each([
  ['not-eligible', 'recovery'],
  ['error', 'closed'],
] as const)('a rollback whose rule is %s ends as %s, also after a restart', async (to, kind) => {
  const { database, clock } = rig;
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.addNodes('web');
  const at = new Date(clock.wallMs());
  await database.prisma.packRollout.create({
    data: {
      ...{ scope: 'global', revision: 2, base: 1, plan: {}, state: 'undone', reason: 'Failed.' },
      ...{ wave: 1, heldMs: 0, author: 'Ada', authorId: 'u1', createdAt: at, lookedAt: at },
      nodes: {
        create: { nodeId: 'web', wave: 1, state: 'failed', since: at, reason: '', known: {} },
      },
    },
  });
  const event = { rules: 'shop.web', rule: 'a', atMs: clock.wallMs(), changes: [] };
  const text = `${rolledBackText('global', 2)}a`;
  await addRuleEvents(database, { nodeId: 'web', events: [{ ...event, text, from: 'fixed', to }] });
  await settle();
  await rig.restart();
  await rig.pass(3_600_000);
  await settle();
  expect(rig.receiver.titles.map((title) => title.split(':')[0])).toEqual(['problem', kind]);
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
  ['alertmanager.A', 'A is no longer firing'],
  ['monitors.a rules.A', 'A is no longer firing and monitors.a is OK again'],
  ['rules.A rules.B rules.C rules.D', '4 checks are no longer firing'],
  ['monitors.a monitors.b monitors.c rules.A', '4 checks are no longer firing'],
  ['monitors.a monitors.b monitors.c monitors.d', '4 checks are OK again'],
])('the end of %s claims OK only if it was measured', (checks, title) => {
  const subjects = checks.split(' ').map(
    (check) =>
      ({
        condition: { ...externalSubject(check, check), severity: 'ok', sinceMs: 0, text: '' },
        severity: 'warning',
        isFlapping: false,
      }) as const,
  );
  expect(titleOf(subjects, 'over')).toBe(title);
});

async function settle() {
  for (let round = 0; round < 2; round++) await rig.pass(10_000);
}

test('a channel without a route follows an item through a relapse and its removal', async () => {
  await rig.addChannel('ops');
  await rig.addNodes('db-1');
  const name = `/"a b":${'日'.repeat(193)}`;
  for (const state of ['critical', 'ok', 'critical'] as const) {
    await rig.check('db-1', 'linux.disks', state);
    const items = [
      { name, state, sinceMs: rig.clock.wallMs(), output: `${name} is full`, isFlapping: false },
    ];
    await rig.database.prisma.nodeCheck.updateMany({ data: { items } });
    await rig.restart();
    await settle();
  }
  const incident = () =>
    findIncident(rig.database, createTimelineStore(rig.database), '1', rig.clock.wallMs());
  expect((await incident()).members).toMatchObject([{ item: name, text: `${name} is full` }]);
  await rig.database.prisma.nodeCheck.deleteMany();
  await settle();
  const log = { source: 'shop', lines: ['private'] };
  const { openedMs } = await incident();
  const evidence = [openedMs, openedMs + 3_600_000].map((atMs) => ({
    atMs,
    check: 'linux.disks',
    item: name,
    processes: null,
    log,
  }));
  await addEvidence(rig.database, 'db-1', evidence);
  expect(await incident()).toMatchObject({
    isGone: true,
    members: [{ evidence: { atMs: openedMs, hasLog: true } }],
  });
  expect(JSON.stringify(await incident())).not.toContain('private');
  expect(
    rig.receiver.messages.map(({ kind, incidents }) => [kind, incidents[0]?.changes[0]?.item]),
  ).toEqual(['problem', 'recovery', 'problem', 'closed'].map((kind) => [kind, name]));
  const entries = await rig.database.prisma.timelineEntry.findMany({ orderBy: { id: 'asc' } });
  expect(entries.map(({ text }) => /^alert 1 (.*?):/.exec(text)?.[1])).toEqual([
    'began',
    'resolved',
    'reopened',
    'closed without a recovery',
  ]);
});

test.each([
  ['agent stopped: SIGTERM', 'no-answer', 'db-1: agent stopped'],
  ['agent stopped: host shutdown', 'refused', 'db-1 is down'],
  ['', 'refused', 'db-1: agent stopped'],
  ['', 'no-answer', 'db-1 is down'],
])(
  'after the event "%s" and the probe result %s: %s; leaving is no recovery',
  async (text, failure, title) => {
    const { prisma } = rig.database;
    await rig.addChannel('ops');
    await rig.route('ops');
    await rig.addNodes('db-1');
    const at = new Date(rig.clock.wallMs() + 1);
    if (text !== '')
      await prisma.timelineEntry.create({
        data: { at, kind: 'agent-stopped', nodeId: 'db-1', actor: 'agent', text },
      });
    const member = { subjectId: 'db-1', name: 'db-1', zone: '', incarnation: 1, detail: '' };
    await prisma.memberEvent.create({
      data: { ...member, at, change: 'died', accusations: [{ failure }] },
    });
    for (const peerState of ['dead', 'left']) {
      await prisma.node.updateMany({ data: { peerState, peerConfirmedAt: at } });
      rig.clock.freeze(60_000);
      await rig.look();
    }
    expect(rig.receiver.titles).toEqual([
      `problem: ${title}`,
      'closed: db-1 is no longer monitored',
    ]);
  },
);

test('the server ends its outage once, however many agents report the announcement', async () => {
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.addNodes('a', 'b');
  const atMs = rig.clock.wallMs();
  const settings = await readAlertSettings(rig.database, { name: 'test', url: null }, atMs);
  const agent = new AlertEngine({ settings, newId: () => '1000001' });
  agent.observe([serverOutage('default', 'a', atMs)], atMs);
  const { incidents, told } = agent.advance(atMs);
  for (const nodeId of ['a', 'b']) {
    await saveFallbackLog(rig.database, {
      nodeId,
      atMs,
      told: { ...NOTHING_SAVED, incidents, told },
    });
    await rig.restart();
    await settle();
  }
  expect(rig.receiver.titles).toEqual(['recovery: the OpsBro server is reachable again']);
});

test.each([
  ['count(up == 0) > 1', 'count(up == bool 0) > bool 1'],
  ['a{x!="}>"}<=5 # b > 1', 'a{x!="}>"}<= bool 5 # b > 1'],
  ['a > on(x) group_left b unless on(x) c', 'a > bool on(x) group_left b or on(x) c'],
  ['(a:unless > BOOL 1) != bool_total', '(a:unless > bool 1) != bool bool_total'],
  ['absent(up == 1)', undefined],
])('the data behind %s is found without its filters', (query, expected) => {
  const text = unfilteredQuery(query);
  expect(text?.replaceAll(/ +/g, ' ')).toBe(expected);
  expect(() => parseQuery(text ?? query)).not.toThrow();
});

test('a rule recovers only for the series that still exist', async () => {
  const labels = { severity: 'warning' };
  const group = { rules: [{ name: 'Slow', health: 'ok', query: 'lag > 1', labels }] };
  const ended = ['a', 'b'].map(
    (node) =>
      ({ name: 'Slow', labels: { alertname: 'Slow', node, ...labels } }) as unknown as FiringAlert,
  );
  const measured = await findMeasured(ended, group as unknown as RuleGroupStatus, async () => [
    { Labels: { node: 'b' }, Value: 0 },
  ]);
  expect([...measured]).toEqual([ended[1]]);
});

test("an older agent's unknown check notifies only if its history shows that it worked", async () => {
  await rig.addChannel('ops');
  await rig.addNodes('ok', 'pending');
  for (const from of ['ok', 'pending'] as const) {
    await rig.check(from, 'redis.answers', 'unknown');
    const event = {
      kind: 'state',
      from,
      to: 'unknown',
      check: 'redis.answers',
      atMs: rig.clock.wallMs(),
      output: '',
    } as const;
    await addCheckEvents(rig.database, [{ nodeId: from, events: [event] }]);
  }
  for (let round = 0; round < 3; round++) await rig.pass(180_000);
  expect(rig.receiver.titles).toEqual(['problem: redis.answers is unknown on ok']);
});
