import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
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
  expect(rig.receiver.titles).toEqual(['recovery: linux.disks was critical on db-1']);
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
  expect(rig.receiver.titles).toContain('problem: channels.broken is critical');
});
