import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { stoppedUnitText } from '@/common/alerting/stopped-units';
import { DAY_MS } from '@/common/base/duration';
import { requestAck } from '@/server/alerting/incidents/ack-store';
import { findIncident } from '@/server/alerting/incidents/incident-detail-queries';
import { findTargetNode } from '@/server/alerting/incidents/target-node-queries';
import { problemsOfNode } from '@/server/api/summary/node-problems';
import { createSummaryService } from '@/server/api/summary/summary-service';
import { createNodeService } from '@/server/fleet/nodes/node-service';
import { createNodeStore } from '@/server/fleet/nodes/node-store';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { AlertRig } from '../../alerting/alert-rig';

let rig: AlertRig;
let collectors: object[];
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes('db-1', 'db-2');
  await rig.addChannel('ops');
  collectors = [];
});

function problems() {
  const { database, clock, bus } = rig;
  const maintenanceAt = async () => () => null;
  const nodes = createNodeService({
    database,
    clock,
    bus,
    maintenanceAt,
    nodes: createNodeStore(database),
  });
  return problemsOfNode(
    { database, clock, nodes, collectors: { list: async () => collectors } },
    'db-1',
  );
}

async function overviewRows() {
  const { database, clock } = rig;
  const none = { list: async () => [] };
  const { attention } = await createSummaryService({
    ...{ database, clock, deployedMonitors: none, queryRules: none },
    health: { server: () => ({ problems: [] }) },
  }).overview();
  return attention.filter(({ nodeId }) => nodeId === 'db-1');
}

test.each([
  ['refused', 'is not reporting: agent stopped'],
  ['no-answer', 'is down: unreachable from its peers and the server'],
])('after the probe result %s, the node and the overview say that it %s', async (failure, text) => {
  const { database, clock } = rig;
  const at = new Date(clock.wallMs() + 1);
  const member = { subjectId: 'db-1', name: 'db-1', zone: '', incarnation: 1, detail: '' };
  await database.prisma.memberEvent.create({
    data: { ...member, at, change: 'died', accusations: [{ failure }] },
  });
  await database.prisma.node.update({
    where: { id: 'db-1' },
    data: { peerState: 'dead', peerConfirmedAt: at },
  });
  clock.freeze(60_000);
  await rig.look();
  expect((await problems()).rows).toMatchObject([{ kind: 'node', title: `db-1 ${text}` }]);
  expect(await overviewRows()).toMatchObject([{ text }]);
});

async function disks(states: Record<string, string>, check = 'linux.disks') {
  const items = Object.entries(states).map(([name, state]) => ({
    ...{ name, state, sinceMs: rig.clock.wallMs(), output: `${name} is ${state}`, soft: null },
    ...{
      isFlapping: false,
      neverWorked: false,
      isMissing: false,
      canForget: false,
      isOutdated: false,
    },
  }));
  await rig.check('db-1', check, Object.values(states)[0]);
  await rig.database.prisma.nodeCheck.updateMany({
    where: { check },
    data: { items },
  });
}

async function rule(name: string, ...events: [agoMs: number, from: string, to: string][]) {
  const about = { nodeId: 'db-1', rules: 'baseline.ssh', rule: name };
  const state = events.at(-1)?.[2] ?? '';
  await rig.database.prisma.nodeRule.create({
    data: { ...about, state, since: new Date(rig.clock.wallMs()) },
  });
  await rig.database.prisma.ruleEvent.createMany({
    data: events.map(([agoMs, from, to]) => ({
      ...about,
      from,
      to,
      text: '',
      at: new Date(rig.clock.wallMs() - agoMs),
    })),
  });
}

async function acknowledge() {
  const ack = { by: 'ada', atMs: rig.clock.wallMs(), comment: '', untilMs: null, isSticky: false };
  for (const { id } of await rig.database.prisma.alertIncident.findMany())
    await requestAck(rig.database, String(id), ack);
  await rig.look();
}

describe('a collector with a wrong password', () => {
  beforeEach(async () => {
    const fault = { reason: 'wrong password', fix: 'Set the password.', sinceMs: 0 };
    collectors = [{ collector: 'redis', pack: 'redis', state: 'error', ...fault }];
    await rig.check('db-1', 'redis.memory', 'unknown', 'any wording');
    await rig.database.prisma.nodeCheck.updateMany({ data: { failedCollector: 'redis' } });
    await rig.check('db-1', 'redis.clients', 'unknown', 'collector redis: wrong password');
  });
  const text = 'Set the password. No data for 2 checks: redis.clients, redis.memory.';

  test('is one problem, and hides no other', async () => {
    await rig.check('db-1', 'redis.answers', 'critical', 'collector redis: wrong password');
    await rig.check('db-1', 'shop.orders', 'unknown', 'collector shop: no response');
    expect((await problems()).rows).toMatchObject([
      { check: 'redis.answers' },
      { check: 'shop.orders' },
      { kind: 'collector', text },
    ]);
  });

  test('is shown as the warning that alerts for it', async () => {
    await disks({ redis: 'warning' }, 'system.collectors');
    expect((await problems()).rows).toMatchObject([{ item: 'redis', state: 'warning', text }]);
  });

  test.each([
    [1, []],
    [2, [{ text: '2 failing collectors' }]],
  ])('is not repeated on the overview: %i failing', async (collectorsFailing, rows) => {
    await disks({ redis: 'warning' }, 'system.collectors');
    await rig.database.prisma.node.update({ where: { id: 'db-1' }, data: { collectorsFailing } });
    const all = await overviewRows();
    expect(all.filter(({ kind }) => kind === 'collectors-failing')).toMatchObject(rows);
  });
});

describe('the problems of a node', () => {
  test('are its failing checks, items, collectors and new rule failures, worst first', async () => {
    await rig.check('db-1', 'linux.cpu', 'ok');
    await rig.check('db-2', 'linux.cpu', 'critical');
    await rig.check('db-1', 'linux.reboot-required', 'warning', 'reboot required');
    await rig.pass(1_000);
    await disks({ '/data': 'critical', '/': 'warning', '/boot': 'ok' });
    await rule('root', [60_000, 'compliant', 'drifted']);
    collectors = ['ok', 'not-eligible', 'missing-configuration', 'error'].map((state) => {
      return { collector: state, pack: 'redis', state, reason: 'why', fix: 'how', sinceMs: 0 };
    });
    expect((await problems()).rows.map(({ state, title }) => `${state}: ${title}`)).toEqual([
      'critical: /data is critical',
      'warning: / is warning',
      'warning: reboot required',
      'collector-failing: Collector error: why',
      'needs-setup: Collector missing-configuration: why',
      'warning: Rule failing: root',
    ]);
  });

  test('include a rule only if it stopped being compliant within a week', async () => {
    await rule('first audit', [60_000, 'pending', 'drifted']);
    await rule('old', [9 * DAY_MS, 'compliant', 'drifted'], [60_000, 'pending', 'drifted']);
    await rule('restarted', [DAY_MS, 'compliant', 'drifted'], [60_000, 'pending', 'drifted']);
    await rule('while stopped', [9 * DAY_MS, 'pending', 'compliant'], [DAY_MS, 'pending', 'error']);
    await rule('recovered', [DAY_MS, 'compliant', 'drifted'], [60_000, 'drifted', 'compliant']);
    await rule('waived', [DAY_MS, 'compliant', 'drifted']);
    const expiresAt = new Date(rig.clock.wallMs() + DAY_MS);
    await rig.database.prisma.ruleWaiver.create({
      data: {
        id: 'w',
        rules: 'baseline.ssh',
        rule: 'waived',
        nodeId: '',
        group: '',
        reason: '',
        createdBy: 'ada',
        owner: 'ada',
        createdAt: new Date(0),
        expiresAt,
      },
    });
    const sinceMs = rig.clock.wallMs() - DAY_MS;
    expect(await problems()).toMatchObject({
      rows: [
        { title: 'Rule failing: restarted', sinceMs },
        { title: 'Rule failing: while stopped', sinceMs },
      ],
      otherFailingRules: 2,
    });
  });

  test.each([
    ['delivered', 200, true, { notified: ['ops'], notice: '', isUndelivered: false }],
    [
      'failing',
      500,
      true,
      { notified: [], notice: expect.stringContaining('ops is failing'), isUndelivered: true },
    ],
    ['without a channel', 200, false, { notified: [], notice: 'no channel yet' }],
  ])('say who knows when the notification is %s', async (_, status, isRouted, alert) => {
    rig.receiver.status = status;
    if (isRouted) await rig.route('ops');
    else await rig.database.prisma.alertChannel.deleteMany();
    await rig.check('db-1', 'linux.cpu', 'critical');
    await rig.pass(60_000);
    await rig.pass(60_000);
    expect((await problems()).rows).toMatchObject([{ alert }]);
  });

  test('are not muted by the acknowledgement of another item or a milder state', async () => {
    await disks({ '/data': 'warning', '/': 'warning' });
    await rig.pass(60_000);
    await acknowledge();
    await disks({ '/data': 'critical', '/': 'warning', '/boot': 'warning' });
    expect((await problems()).rows.map(({ item, handling }) => [item, handling])).toEqual([
      ['/data', null],
      ['/boot', null],
      ['/', 'acknowledged'],
    ]);
  });

  test('of an offline node start with its outage, and mark the rest as outdated', async () => {
    await rig.check('db-1', 'linux.cpu', 'critical');
    rig.offline.add('db-1');
    for (let minute = 0; minute < 4; minute += 1) await rig.pass(60_000);
    expect((await problems()).rows).toMatchObject([
      { kind: 'node', title: 'db-1 is not reporting', alert: {} },
      { check: 'linux.cpu', isOutdated: true },
    ]);
  });
});

describe('an alert', () => {
  const find = () =>
    findIncident(rig.database, createTimelineStore(rig.database), '1', rig.clock.wallMs());
  async function become(state: 'critical' | 'ok') {
    await rig.check('db-1', 'linux.cpu', state);
    await rig.pass(60_000);
    await rig.pass(60_000);
  }

  test('records why it ended without a notification', async () => {
    await rig.database.prisma.alertChannel.deleteMany();
    await become('critical');
    await become('ok');
    expect((await find()).events.at(-1)?.text).toBe('not notified: no channel yet');
  });

  test('is not blamed on the routes while every channel is disabled', async () => {
    await rig.route('ops');
    await rig.database.prisma.alertChannel.updateMany({ data: { isOn: false } });
    await become('critical');
    expect((await find()).held).toBe('every channel is disabled');
  });

  describe('of a service', () => {
    const NGINX = ['nginx.service'];
    async function unitTexts(check: string, facts: object, state = 'ok'): Promise<string[]> {
      const collector = { nodeId: 'db-1', collector: 'systemd_units', status: {}, state };
      await rig.database.prisma.nodeCollector.create({
        data: { ...collector, statusAt: new Date(rig.clock.wallMs()), facts },
      });
      await rig.check('db-1', check, 'critical');
      await rig.pass(60_000);
      return (await find()).stoppedUnits.map(stoppedUnitText);
    }

    test.each([
      [
        'nginx.answers',
        { ended_services: [...NGINX, 'cron.service'] },
        'nginx.service is stopped on db-1.',
      ],
      [
        'nginx.answers',
        { declared_services: NGINX, active_services: ['cron.service'] },
        'nginx.service is stopped on db-1.',
      ],
      [
        'nginx.answers',
        { ended_services: NGINX, failed_units: NGINX, causes: { 'nginx.service': 'exit code 1' } },
        'nginx.service has failed on db-1: exit code 1.',
      ],
      [
        'redis.answers',
        { crash_looping: ['redis-server.service'] },
        'redis-server.service keeps restarting on db-1.',
      ],
      [
        'postgresql.answers',
        {
          running_services: ['postgresql@16-b.service'],
          failed_units: ['postgresql@15-a.service'],
        },
        'postgresql@15-a.service has failed on db-1.',
      ],
    ])('names the unit of %s, given %j', async (check, facts, text) => {
      expect(await unitTexts(check, facts)).toEqual([text]);
    });

    test.each([
      ['it runs', 'nginx.answers', { running_services: NGINX }, 'ok'],
      [
        'its successor runs',
        'mysql.answers',
        { running_services: ['mariadb.service'], ended_services: ['mysql.service'] },
        'ok',
      ],
      ['systemctl has not responded', 'nginx.answers', { declared_services: NGINX }, 'ok'],
      ['its collector fails', 'nginx.answers', { ended_services: NGINX }, 'error'],
      ['the check declares none', 'linux.cpu', { ended_services: NGINX }, 'ok'],
    ])('blames no unit if %s', async (_, check, facts, state) => {
      expect(await unitTexts(check, facts, state)).toEqual([]);
    });

    test('says nothing about the units of a node that is not reporting', async () => {
      expect(await unitTexts('nginx.answers', { ended_services: NGINX })).toHaveLength(1);
      rig.offline.add('db-1');
      for (let minute = 0; minute < 4; minute += 1) await rig.pass(60_000);
      expect((await find()).stoppedUnits).toEqual([]);
    });
  });

  test('that reopens names the change before its second failure', async () => {
    await rig.route('ops');
    await become('critical');
    await become('ok');
    const at = new Date(rig.clock.wallMs());
    await rig.database.prisma.timelineEntry.create({
      data: { at, kind: 'node-edited', nodeId: 'db-1', actor: 'ada', text: 'was edited' },
    });
    await rig.pass(1_000);
    await become('critical');
    const { startMs, events } = await find();
    expect(startMs).toBeGreaterThan(at.getTime());
    expect(events.map(({ text }) => text).join()).not.toContain('not notified');
    expect(rig.receiver.messages.at(-1).incidents[0].related).toEqual(['db-1 was edited (by ada)']);
  });
});

test.each([
  ['https://DB-1:8443/health', 'db-1'],
  ['10.0.0.2:5432', 'db-2'],
  ['[fd00::2]:22', 'db-2'],
  ['db-1.example.org', undefined],
  ['172.17.0.1', undefined],
  ['every 1h', undefined],
])('the target %s of a monitor is the node %s', async (target, id) => {
  const { node } = rig.database.prisma;
  await node.update({ where: { id: 'db-1' }, data: { addresses: ['172.17.0.1'] } });
  await node.update({
    where: { id: 'db-2' },
    data: { addresses: ['10.0.0.2', 'fd00::2', '172.17.0.1'] },
  });
  expect((await findTargetNode(rig.database, target))?.id).toBe(id);
});
