import { afterEach, expect, test } from 'vitest';
import { alertRole } from '@/agent/alerting/fallback/alert-role';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { HOUR, silenceOf } from '../../../common/alerting/engine/fleet';
import { memberIdOf, viewOf } from '../../../support/member-view';
import { AwayZone, Reader } from './fallback-zone';

let zone: AwayZone;
afterEach(() => zone.end());

test('no agent notifies while the server is reachable', async () => {
  zone = new AwayZone(4);
  zone.agent(3).fail('linux.disks');
  zone.agent(4).kill();
  await zone.pass(600);
  expect(zone.take()).toEqual([]);
});

test('after a minute without the server, exactly one agent notifies for the zone', async () => {
  zone = new AwayZone(4);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(3).fail('linux.disks');
  zone.agent(4).kill();
  await zone.pass(59);
  expect(zone.notifiers).toEqual([]);
  await zone.pass(120);
  expect(zone.notifiers).toHaveLength(1);
  const told = zone.take();
  expect(told).toHaveLength(1);
  expect(told[0]).toMatch(/problem: .*linux.disks is critical on web-3/);
  expect(told[0]).toMatch(/web-4 is down/);
});

test('another agent takes over from a dead notifier and reports its death, without duplicates', async () => {
  zone = new AwayZone(4);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(3).fail('linux.disks');
  await zone.pass(180);
  const [first] = zone.notifiers;
  expect(zone.take()).toEqual([`${first?.name} problem: linux.disks is critical on web-3`]);
  first?.kill();
  await zone.pass(120);
  const [second] = zone.notifiers;
  expect(second?.name).not.toBe(first?.name);
  expect(zone.take()).toEqual([`${second?.name} problem: ${first?.name} is down`]);
  zone.agent(3).heal('linux.disks');
  await zone.pass(120);
  expect(zone.take()).toEqual([`${second?.name} recovery: linux.disks is OK again on web-3`]);
});

test('a silence ended by recovery stays ended after a takeover', async () => {
  zone = new AwayZone(4);
  const startsMs = zone.clock.wallMs();
  const silence = silenceOf({ startsMs, durationMs: 24 * HOUR, endsWhenWell: true });
  zone.silence({ ...silence, createdMs: startsMs });
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(3).fail('linux.disks');
  await zone.pass(180);
  zone.agent(3).heal('linux.disks');
  await zone.pass(180);
  expect(zone.take()).toEqual([]);
  const [first] = zone.notifiers;
  first?.kill();
  await zone.pass(120);
  expect(zone.take()).toEqual([`${zone.notifiers[0]?.name} problem: ${first?.name} is down`]);
});

test('notifications for one incident share a thread', async () => {
  zone = new AwayZone(3);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(3).fail('linux.disks');
  await zone.pass(180);
  zone.agent(3).heal('linux.disks');
  await zone.pass(120);
  const [problem, recovery] = zone.sent;
  expect(problem?.threads).toEqual([]);
  expect(recovery?.threads).toEqual([`since ${problem?.atMs}`]);
});

test('a returning server learns which notifications were sent', async () => {
  zone = new AwayZone(3);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(3).fail('linux.disks');
  await zone.pass(180);
  expect(zone.take()).toHaveLength(1);
  zone.isServerUp = true;
  await zone.pass(30);
  expect(zone.notifiers).toEqual([]);
  const [told] = zone.told.told;
  expect(Object.values(told?.subjects ?? {})).toEqual([
    { severity: 'critical', isFlapping: false, notifiedMs: told?.lastMs },
  ]);
  // A second outage does not repeat earlier notifications.
  zone.isServerUp = false;
  await zone.pass(300);
  expect(zone.take()).toEqual([]);
  zone.agent(3).heal('linux.disks');
  await zone.pass(120);
  expect(zone.take()).toEqual([expect.stringMatching(/recovery: linux.disks is OK again/)]);
});

test('a standby that missed the end of an alert does not move a later failure into it', async () => {
  zone = new AwayZone(3);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(3).fail('linux.disks');
  await zone.pass(180);
  const standby = zone.agent(zone.notifiers[0] === zone.agent(1) ? 2 : 1);
  zone.isServerUp = true;
  await zone.pass(30);
  standby.kill();
  // The server closes the alert, and no longer sends it to the agents.
  zone.agent(3).heal('linux.disks');
  zone.told = NOTHING_SAVED;
  for (const agent of zone.agents) if (agent.isUp) agent.alerts.configStore.take(agent.orders());
  await zone.pass(400);
  zone.isServerUp = false;
  standby.revive();
  zone.agent(3).fail('linux.disks');
  await zone.pass(180);
  const notified = zone.sent.at(-1)?.message.incidents.map(({ id }) => id);
  zone.isServerUp = true;
  await zone.pass(30);
  const open = zone.told.incidents.filter(({ closedMs }) => closedMs === null);
  expect(open.map(({ id }) => id)).toEqual(notified);
});

test('a failed notification is retried with the current status', async () => {
  zone = new AwayZone(3);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.receiver = () => 'failed';
  zone.agent(2).fail('linux.memory');
  zone.agent(3).fail('linux.disks');
  await zone.pass(300);
  zone.agent(2).heal('linux.memory');
  await zone.pass(60);
  zone.receiver = () => 'delivered';
  await zone.pass(900);
  expect(zone.take()).toEqual([
    expect.stringMatching(/problem: linux.disks is critical on web-3$/),
  ]);
});

test('both sides of a partition notify, warn of duplicates and converge afterwards', async () => {
  zone = new AwayZone(4);
  await zone.pass(10);
  zone.isServerUp = false;
  zone.agent(4).fail('linux.disks');
  await zone.pass(180);
  const reader = new Reader();
  reader.read(zone.sent.splice(0));
  const isOdd = (name: string) => /[13]$/.test(name);
  zone.connects = (from, to) => isOdd(from.name) === isOdd(to.name);
  await zone.pass(300);
  expect(new Set(zone.sent.map(({ by }) => by)).size).toBe(2);
  for (const { message } of zone.sent) expect(message.notes.join()).toMatch(/possible duplicate/);
  reader.read(zone.sent.splice(0));
  expect([...reader.wrong.keys()].sort()).toEqual([
    ...['web-1 ', 'web-2 ', 'web-3 ', 'web-4 ', 'web-4 linux.disks'],
  ]);
  zone.connects = () => true;
  zone.agent(4).heal('linux.disks');
  await zone.pass(900);
  expect(zone.notifiers).toHaveLength(1);
  reader.read(zone.sent.splice(0));
  expect(reader.faults).toEqual([]);
  expect([...reader.wrong]).toEqual([]);
});

test('an agent that alone has lost the server notifies only for itself', () => {
  const members = [1, 2, 3].map((number) => viewOf(number, { metadata: { teller: 'served' } }));
  const signs = {
    isAlone: true,
    hasServer: false,
    canNotify: true,
    selfId: memberIdOf(1),
    members,
  };
  expect(alertRole(signs)).toEqual({ is: 'tell', isWhole: false });
  expect(alertRole({ ...signs, canNotify: false })).toEqual({ is: 'rest' });
  expect(alertRole({ ...signs, hasServer: true })).toEqual({ is: 'rest' });
});

test.each([
  ['This node was revoked: retired.', 0],
  ['Unknown node.', 1],
])('an agent rejected with "%s" sends %d notifications', async (rejection, count) => {
  zone = new AwayZone(1);
  await zone.pass(10);
  zone.rejection = rejection;
  zone.agent(1).fail('linux.disks');
  await zone.pass(300);
  expect(zone.take()).toHaveLength(count);
});

test('an outage of the server is announced once, also after a takeover, and a restart is not', async () => {
  zone = new AwayZone(3);
  zone.announcerId = zone.agent(1).id;
  for (const agent of zone.agents) agent.alerts.configStore.take(agent.orders());
  for (const isUp of [true, false, true]) {
    zone.isServerUp = isUp;
    await zone.pass(100);
  }
  expect(zone.take()).toEqual([]);
  zone.isServerUp = false;
  await zone.pass(140);
  expect(zone.take()).toEqual([
    expect.stringMatching(/problem: the OpsBro server is unreachable$/),
  ]);
  zone.notifiers[0]?.kill();
  await zone.pass(600);
  expect(zone.take()).toEqual([expect.stringMatching(/problem: web-. is down$/)]);
});

test("a peer's item recovers only when it is measured as OK", async () => {
  zone = new AwayZone(3);
  await zone.pass(10);
  zone.isServerUp = false;
  const item = (name: string, state: 'ok' | 'critical') => ({
    name,
    state,
    sinceMs: 1,
    output: `${name} is full`,
    soft: null,
    isFlapping: false,
  });
  const after = async (status: object) => {
    zone.agent(3).report('linux.disks', status);
    await zone.pass(120);
    return zone.take().map((line) => line.replace(/^web-. /, ''));
  };
  const long = `/${'é: '.repeat(66)}x`;
  expect(await after({ items: [item('/a', 'critical'), item(long, 'critical')] })).toEqual([
    `problem: web-3: /a is full; web-3: ${long} is full`,
  ]);
  expect(await after({ state: 'pending' })).toEqual([]);
  expect(await after({ state: 'ok', items: [item(long, 'ok')] })).toEqual([
    `recovery: ${long} (linux.disks) is OK again on web-3`,
    'closed: /a (linux.disks) is no longer monitored on web-3',
  ]);
});

test.each([
  ['refused', 'web-3: agent stopped'],
  ['timeout', 'web-3 is down'],
] as const)(
  'a host that refuses connections at first, then: %s, is notified as "%s"',
  async (failure, title) => {
    zone = new AwayZone(3);
    await zone.pass(10);
    zone.isServerUp = false;
    await zone.pass(100);
    zone.failure = 'refused';
    zone.agent(3).kill();
    await zone.pass(10);
    zone.failure = failure;
    await zone.pass(120);
    expect(zone.take()).toEqual([`${zone.notifiers[0]?.name} problem: ${title}`]);
  },
);
