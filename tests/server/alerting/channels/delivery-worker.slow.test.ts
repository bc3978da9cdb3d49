import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { incidentQuery } from '@/common/alerting/alert-query';
import { findDeliveryProblems } from '@/server/alerting/channels/delivery-health';
import { countWithheld } from '@/server/alerting/channels/withheld-queries';
import { saveFallbackLog } from '@/server/alerting/fallback/fallback-log-store';
import { createNodeAlerts } from '@/server/alerting/fallback/node-alerts';
import { findIncident } from '@/server/alerting/incidents/incident-detail-queries';
import { findOpenIncidents } from '@/server/alerting/incidents/incident-list-queries';
import { readSavedAlerts } from '@/server/alerting/incidents/incident-store';
import { markUndelivered } from '@/server/alerting/incidents/notification-queries';
import { expireAlerts } from '@/server/alerting/retention-store';
import type { SilenceService } from '@/server/alerting/silences/silence-service';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { AlertRig } from '../alert-rig';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose](), 60_000);
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes('db-1', 'db-2');
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.look();
});

async function deliveries() {
  const { rows } = await rig.database.query<{ state: string; attempts: number }>(
    'SELECT state, attempts FROM "AlertDelivery" ORDER BY id',
  );
  return rows;
}

test('a failed delivery is retried with the same ID and backoff', async () => {
  rig.receiver.status = 503;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.pass(6_000);
  expect(await deliveries()).toEqual([{ state: 'waiting', attempts: 2 }]);
  await rig.pass(6_000);
  expect(await deliveries()).toEqual([{ state: 'waiting', attempts: 2 }]);
  rig.receiver.status = 200;
  await rig.pass(10_000);
  expect(await deliveries()).toEqual([{ state: 'delivered', attempts: 3 }]);
  const { rows } = await rig.database.query('SELECT "messageId" AS id FROM "AlertDelivery"');
  expect(rows).toEqual(rig.receiver.messages.map(({ id }) => ({ id })));
});

test('after an outage, one notification summarises current and interim problems', async () => {
  rig.receiver.status = 0;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.pass(21 * MINUTE);
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.check('db-2', 'linux.memory', 'warning');
  await rig.pass(HOUR);
  rig.receiver.status = 200;
  await rig.pass(16 * MINUTE);
  const [message, ...more] = rig.receiver.messages;
  expect(more).toEqual([]);
  expect(message).toMatchObject({ kind: 'problem', severity: 'warning' });
  expect(message?.incidents.map(({ title }) => title)).toEqual([
    'linux.memory has a warning on db-2',
    'linux.disks is OK again on db-1',
  ]);
  expect(message?.notes).toContainEqual(expect.stringMatching(/^delayed: .* UTC$/));
  expect(message?.notes).toContainEqual(
    expect.stringMatching(/^#\d+ was critical \S+ \d\d:\d\d–\d\d:\d\d UTC$/),
  );
});

/** Over a day offline, during which `linux.load` on db-2 occasionally fails for an hour. */
async function dayWithoutNetwork(): Promise<void> {
  rig.receiver.status = 0;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  for (let hours = 0; hours < 30; hours++) {
    await rig.check('db-2', 'linux.load', hours % 6 === 1 ? 'critical' : 'ok');
    await rig.pass(HOUR);
  }
  rig.receiver.status = 200;
  await rig.pass(16 * MINUTE);
}

test.each([
  ['with reminders', 4 * HOUR],
  ['without reminders', 0],
])(
  'after 30 hours offline, one summary is sent without later duplicates, %s',
  async (_, repeatMs) => {
    const route = `jsonb_set(route, '{repeatMs}', '${repeatMs}')`;
    await rig.database.query(`UPDATE "AlertRoute" SET route = ${route}`);
    await dayWithoutNetwork();
    const [message, ...more] = rig.receiver.messages;
    expect(more).toEqual([]);
    expect(message?.incidents[0]?.title).toMatch(/^linux\.disks is (still )?critical on db-1$/);
    expect(message?.incidents.slice(1).map(({ title }) => title)).toEqual(
      Array(5).fill('linux.load is OK again on db-2'),
    );
    expect(message?.notes).toContainEqual(expect.stringMatching(/^delayed: .* UTC$/));
    expect(message?.notes.filter((note) => / was critical /.test(note))).toHaveLength(5);
    expect((await deliveries()).filter(({ state }) => state === 'waiting')).toEqual([]);
    await rig.pass(HOUR);
    expect(rig.receiver.messages).toHaveLength(1);
    await rig.check('db-1', 'linux.disks', 'ok');
    await rig.pass(MINUTE);
    await rig.pass(MINUTE);
    expect(rig.receiver.titles.slice(1)).toEqual(['recovery: linux.disks is OK again on db-1']);
  },
  60_000,
);

test('a resolution is never sent without its problem, even after a long outage without reminders', async () => {
  await rig.database.query(`UPDATE "AlertRoute" SET route = jsonb_set(route, '{repeatMs}', '0')`);
  rig.receiver.status = 503;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  for (let days = 0; days < 10; days++) await rig.pass(24 * HOUR);
  rig.receiver.status = 200;
  await rig.pass(16 * MINUTE);
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.pass(MINUTE);
  await rig.pass(MINUTE);
  expect(rig.receiver.titles).toEqual([
    'problem: linux.disks is critical on db-1',
    'recovery: linux.disks is OK again on db-1',
  ]);
});

test('a channel without resolved notifications gets a delayed alert as already resolved', async () => {
  const terms = `jsonb_set(terms, '{tellsRecovery}', 'false')`;
  await rig.database.query(`UPDATE "AlertChannel" SET terms = ${terms}`);
  rig.receiver.status = 0;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.pass(HOUR);
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.pass(HOUR);
  rig.receiver.status = 200;
  await rig.pass(16 * MINUTE);
  expect(rig.receiver.titles).toEqual(['recovery: Resolved: linux.disks was critical on db-1']);
});

test('a delivery is abandoned a week after resolution and remains visible', async () => {
  rig.receiver.status = 503;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.check('db-1', 'linux.disks', 'ok');
  for (let days = 0; days < 8; days++) await rig.pass(24 * HOUR);
  expect(await deliveries()).toMatchObject([{ state: 'merged' }, { state: 'expired' }]);
});

/** Disabled for two hours, during which the disk of db-1 may recover. */
test.each([
  ['goes on', 'critical', 'problem: linux.disks is critical on db-1'],
  ['resolved', 'ok', 'recovery: linux.disks is OK again on db-1'],
] as const)(
  'a notification queued for a disabled channel is sent on re-enabling, if it %s',
  async (_, state, told) => {
    const turn = (isOn: boolean) =>
      rig.database.query('UPDATE "AlertChannel" SET "isOn" = $1', [isOn]);
    rig.receiver.status = 401;
    await rig.check('db-1', 'linux.disks', 'critical');
    await rig.look();
    await turn(false);
    await rig.pass(HOUR);
    await rig.check('db-1', 'linux.disks', state);
    await rig.pass(HOUR);
    rig.receiver.status = 200;
    await turn(true);
    for (let minutes = 0; minutes < 20; minutes++) await rig.pass(MINUTE);
    expect(rig.receiver.titles).toEqual([told]);
  },
);

test('a notification rejected for a bad token is delivered once the token is fixed', async () => {
  rig.receiver.status = 401;
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.pass(HOUR);
  expect(rig.receiver.titles).toEqual([]);
  rig.receiver.status = 200;
  await rig.pass(6 * MINUTE);
  expect(rig.receiver.titles).toEqual(['problem: linux.disks is critical on db-1']);
});

test('a failing channel does not block the others, which are notified of the failure', async () => {
  await rig.addChannel('broken', `webhook+${rig.receiver.url.replace('/alerts', '/nowhere')}`);
  await rig.route('broken', 'ops');
  rig.receiver.refusals.set('/nowhere', 404);
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  expect(rig.receiver.titles).toEqual(['problem: linux.disks is critical on db-1']);
  await rig.pass(6 * MINUTE);
  await rig.pass(MINUTE);
  expect(rig.receiver.titles).toContainEqual(
    expect.stringMatching(/^problem: Channel “broken” is failing/),
  );
});

async function fail(nodeId: string, check: string, afterMs = MINUTE): Promise<void> {
  await rig.check(nodeId, check, 'critical');
  await rig.pass(afterMs);
}

describe('a new alert on a failing channel', () => {
  /** Fails until the next regular attempt is at least five minutes away. */
  async function backOff(status: number): Promise<void> {
    rig.receiver.status = status;
    await fail('db-1', 'linux.disks');
    for (const seconds of [5, 15, 30, 60, 120]) await rig.pass(seconds * 1_000);
  }

  const attempts = async () => Math.max(...(await deliveries()).map((one) => one.attempts));

  test.each([500, 0, 404, 429])('is sent at once after the repair of status %i', async (status) => {
    await backOff(status);
    rig.receiver.status = 200;
    await fail('db-2', 'linux.memory', 30_000);
    const ids = rig.receiver.messages.flatMap(({ incidents }) => incidents.map(({ id }) => id));
    expect(ids.sort()).toEqual(['1', '2']);
  });

  test('waits for the time that the service asked for, and no longer', async () => {
    rig.receiver.headers = { 'retry-after': '120' };
    await backOff(429);
    for (const minutes of [2, 2, 2, 2]) await rig.pass(minutes * MINUTE);
    rig.receiver.status = 200;
    await fail('db-2', 'linux.memory', 119_000);
    expect(rig.receiver.messages).toEqual([]);
    await rig.pass(1_000);
    expect(rig.receiver.messages).toHaveLength(1);
  });

  test('causes one attempt in 30 seconds during a storm, and a recovery causes none', async () => {
    await backOff(500);
    const before = await attempts();
    for (let at = 0; at < 6; at++) await fail('db-2', `app.part-${at}`, 10_000);
    expect(await attempts()).toBe(before + 2);
    await rig.check('db-2', 'app.part-0', 'ok');
    await rig.pass(MINUTE);
    expect(await attempts()).toBe(before + 2);
    // The early attempts have not raised the pause to 15 minutes.
    rig.receiver.status = 200;
    await rig.pass(6 * MINUTE);
    expect(rig.receiver.messages).toHaveLength(1);
  });
});

describe('the delivery state of an alert', () => {
  const setChannel = (change: string) => rig.database.query(`UPDATE "AlertChannel" SET ${change}`);
  const alert = (id = '1') =>
    findIncident(rig.database, createTimelineStore(rig.database), id, rig.clock.wallMs());

  async function expectUndelivered(state: string, reason: RegExp, id = '1'): Promise<void> {
    const { toldMs, members, notifications } = await alert(id);
    expect(toldMs).toBeNull();
    expect(members).toMatchObject([{ toldTo: [], why: expect.stringMatching(reason) }]);
    expect(notifications).toMatchObject([{ channelName: 'ops', state, deliveredMs: null }]);
    const { rows } = await findOpenIncidents(rig.database, incidentQuery.parse({}));
    expect(rows.find((row) => row.id === id)).toMatchObject({ toldMs, notifications });
  }

  test('is failing until the channel accepts the message', async () => {
    rig.receiver.status = 500;
    await fail('db-1', 'linux.disks');
    await expectUndelivered('failing', /ops.*HTTP 500/);
    const forAgents = async () =>
      markUndelivered(rig.database, await readSavedAlerts(rig.database));
    expect((await forAgents()).told).toMatchObject([{ isUndelivered: true }]);
    const ofNode = createNodeAlerts({ ...rig, silences: {} as SilenceService });
    expect(await ofNode('db-1', { ask: 'incidents' })).toMatchObject([
      { notifications: [{ state: 'failing', reason: '' }] },
    ]);
    rig.receiver.status = 200;
    await rig.pass(MINUTE);
    expect(await alert()).toMatchObject({
      toldMs: rig.clock.wallMs(),
      members: [{ toldTo: ['ops'], why: '' }],
      notifications: [{ state: 'delivered' }],
    });
    expect((await forAgents()).told[0]).not.toHaveProperty('isUndelivered');
  });

  test('is dropped after a rejection, for as long as the alert is stored', async () => {
    rig.receiver.status = 400;
    await fail('db-1', 'linux.disks');
    await expectUndelivered('dropped', /ops.*HTTP 400/);
    await expireAlerts(rig.database, rig.clock.wallMs() + 100 * 24 * HOUR);
    await expectUndelivered('dropped', /ops.*HTTP 400/);
  });

  test('follows a disabled and then removed channel', async () => {
    rig.receiver.status = 500;
    await fail('db-1', 'linux.disks');
    await setChannel('"isOn" = false');
    await expectUndelivered('withheld', /disabled/);
    await rig.database.query('DELETE FROM "AlertChannel"');
    await rig.pass(MINUTE);
    await expectUndelivered('dropped', /removed/);
  });

  test('follows the message that it was merged into, also if an earlier version merged it', async () => {
    rig.receiver.status = 500;
    await fail('db-1', 'linux.disks');
    await fail('db-2', 'linux.memory', 4 * MINUTE);
    await rig.pass(2 * MINUTE);
    await expectUndelivered('failing', /HTTP 500/);
    expect((await alert()).deliveries.map(({ state }) => state)).toEqual(['waiting', 'merged']);
    await rig.database.query(
      `UPDATE "AlertDelivery" SET "incidentIds" = '{2}' WHERE state = 'waiting'`,
    );
    await expectUndelivered('failing', /HTTP 500/);
    rig.receiver.status = 200;
    await rig.pass(MINUTE);
    expect((await alert()).toldMs).toBe(rig.clock.wallMs());
  });

  test('is expired a week after the recovery', async () => {
    rig.receiver.status = 500;
    await fail('db-1', 'linux.disks');
    await rig.check('db-1', 'linux.disks', 'ok');
    for (const days of [1, 8]) await rig.pass(days * 24 * HOUR);
    expect(await alert()).toMatchObject({ toldMs: null, notifications: [{ state: 'dropped' }] });
  });

  test('differs by channel and by problem', async () => {
    await rig.addChannel('other', `webhook+${rig.receiver.url.replace('/alerts', '/other')}`);
    await rig.route('ops', 'other');
    await fail('db-1', 'linux.disks');
    rig.receiver.refusals.set('/other', 500);
    await fail('db-2', 'linux.disks');
    const { members, notifications } = await alert();
    expect(members.map(({ toldTo }) => toldTo)).toEqual([['ops', 'other'], ['ops']]);
    expect(notifications).toMatchObject([
      { channelName: 'ops', state: 'delivered', deliveredMs: rig.clock.wallMs() },
      { channelName: 'other', state: 'failing', deliveredMs: rig.clock.wallMs() - MINUTE },
    ]);
  });

  test.each([
    ['sent', { lastMs: 1_000 }, 'delivered'],
    ['saw rejected', { lastMs: 1_000, isUndelivered: true }, 'dropped'],
    ['only repeats', { lastMs: 0 }, 'dropped'],
  ])('includes what an agent %s during an outage', async (_, { lastMs, ...flags }, state) => {
    rig.receiver.status = 400;
    await fail('db-1', 'linux.disks');
    const saved = await readSavedAlerts(rig.database);
    const sentMs = rig.clock.wallMs() + lastMs;
    const told = saved.told.map((one) => ({ ...one, ...flags, messages: 2, lastMs: sentMs }));
    rig.clock.freeze(MINUTE);
    const atMs = rig.clock.wallMs();
    await saveFallbackLog(rig.database, { nodeId: 'db-1', told: { ...saved, told }, atMs });
    await rig.restart(true);
    const isDelivered = state === 'delivered';
    expect(await alert()).toMatchObject({
      toldMs: isDelivered ? sentMs : null,
      members: [{ toldTo: isDelivered ? ['ops'] : [] }],
      notifications: [{ state }],
    });
  });

  test('is withheld until the digest, also after a restart', async () => {
    await setChannel(`terms = jsonb_set(terms, '{hourlyMax}', '1')`);
    await fail('db-1', 'linux.disks');
    const untilMs = rig.clock.wallMs() + 5 * MINUTE;
    await fail('db-2', 'linux.memory');
    await rig.restart(true);
    await rig.pass(MINUTE);
    await expectUndelivered('withheld', /limit of 1 message per hour/, '2');
    const { notifications, events, standing } = await alert('2');
    expect({ standing, notifications }).toMatchObject({
      standing: 'needs-you',
      notifications: [{ untilMs }],
    });
    expect(events.map(({ text }) => text)).toContainEqual(expect.stringMatching(/^withheld/));
    expect(await countWithheld(rig.database)).toEqual(new Map([['ops', { alerts: 1, untilMs }]]));
    expect(await findDeliveryProblems(rig.database)).toEqual([
      expect.stringMatching(/“ops” withholds 1 alert until .* limit of 1 message per hour/),
    ]);
    await rig.pass(3 * MINUTE);
    expect((await alert('2')).toldMs).toBe(untilMs);
    expect(await findDeliveryProblems(rig.database)).toEqual([]);
    await rig.check('db-2', 'linux.memory', 'ok');
    await rig.pass(MINUTE);
    const recovery = { state: 'withheld', untilMs: untilMs + HOUR, deliveredMs: untilMs };
    expect((await alert('2')).notifications).toMatchObject([recovery]);
  });
});
