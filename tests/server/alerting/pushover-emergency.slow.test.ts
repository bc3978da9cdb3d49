import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { alertRoute } from '@/common/alerting/alert-route';
import { silenceEdit } from '@/common/alerting/silence';
import type { CheckState } from '@/common/base/check-state';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { requestAck } from '@/server/alerting/incidents/ack-store';
import { saveRoute } from '@/server/alerting/route-store';
import { saveSilence } from '@/server/alerting/silences/silence-store';
import { FakeClock } from '../../support/fake-clock';
import { PUSHOVER_URL, startPushover } from '../../support/pushover';
import { AlertRig } from './alert-rig';

const MINUTE = 60_000;

let phone: Awaited<ReturnType<typeof startPushover>>;
let rig: AlertRig;
beforeAll(async () => {
  phone = await startPushover();
  const clock = new FakeClock();
  const [toPhone, toChat] = [
    createChannelSender({ clock, fetch: phone.fetch }),
    createChannelSender({ clock }),
  ];
  rig = await AlertRig.start((channel, message) =>
    (channel.id === 'phone' ? toPhone : toChat)(channel, message),
  );
});
afterAll(async () => {
  await rig[Symbol.asyncDispose]();
  await phone[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await rig.reset();
  phone.reset();
  phone.isDown = false;
  await rig.addNodes('db-1', 'db-2', 'router');
  await rig.addChannel('phone', PUSHOVER_URL);
  await rig.addChannel('chat');
  await route('phone');
  await rig.look();
});

type Step = () => unknown;

const sql = (text: string, ...values: unknown[]) => rig.database.query(text, values);

/** Keeps the default group interval, which must not delay a cancellation. */
function route(channelId: string, repeatMs = 0) {
  const steps = [{ afterMs: 0, channelIds: [channelId] }];
  const written = { name: 'all', matcher: {}, steps, gatherMs: 0, repeatMs };
  return saveRoute(rig.database, { id: 'all', route: alertRoute.parse(written) });
}

const job =
  (state: CheckState, isFlapping = false): Step =>
  () =>
    sql(
      `INSERT INTO "Monitor" (name, status, token) VALUES ('job', $1::text::jsonb, 't')
       ON CONFLICT (name) DO UPDATE SET status = excluded.status`,
      JSON.stringify({
        state,
        isFlapping,
        hasWorked: true,
        sinceMs: rig.clock.wallMs(),
        output: state,
      }),
    );
const disk =
  (state: CheckState, node = 'db-1'): Step =>
  () =>
    rig.check(node, 'linux.disks', state);
const silence =
  (matcher = {}, kind = 'silence'): Step =>
  () => {
    const nowMs = rig.clock.wallMs();
    const edit = { matcher, kind, reason: 'work', startsMs: nowMs, durationMs: 60 * MINUTE };
    const author = { createdBy: 'ada', createdById: 'u1', createdMs: nowMs };
    const stored = { ...silenceEdit.parse(edit), ...author, id: 's', endedMs: null };
    return saveSilence(rig.database, stored, null);
  };
const wait =
  (minutes: number): Step =>
  () =>
    rig.pass(minutes * MINUTE);
const offline =
  (...nodes: string[]): Step =>
  () => {
    for (const node of nodes) rig.offline.add(node);
    return rig.pass(10 * MINUTE);
  };
const enable =
  (isOn: boolean): Step =>
  () =>
    sql(`UPDATE "AlertChannel" SET "isOn" = $1 WHERE id = 'phone'`, isOn);
const outage =
  (isDown: boolean): Step =>
  () => {
    phone.isDown = isDown;
  };
const [down, up] = [job('critical'), job('ok')];
const [flapsDown, flapsUp] = [job('critical', true), job('ok', true)];
const full = disk('critical');
const bothFull: Step = async () => [await full(), await disk('critical', 'db-2')()];
const unsilence: Step = () => rig.database.prisma.alertSilence.deleteMany();
const restart: Step = () => rig.restart(true);
const reroute: Step = () => route('chat');
const ack: Step = () => {
  const atMs = rig.clock.wallMs();
  return requestAck(rig.database, '1', {
    by: 'ada',
    atMs,
    comment: '',
    untilMs: null,
    isSticky: true,
  });
};
const unack: Step = () => requestAck(rig.database, '1', null);
const behindRouter: Step = () =>
  sql(`UPDATE "Node" SET parents = '{node:router}' WHERE id = 'db-1'`);
const removeNode: Step = () => sql(`UPDATE "Node" SET admission = 'revoked' WHERE id = 'db-1'`);
const otherHost: Step = () => {
  rig.hostName += '-2';
  return rig.restart(true);
};

/** Each step is followed by an evaluation, and by another 30 seconds later. */
async function play(steps: readonly Step[]) {
  for (const step of steps) {
    await step();
    await rig.look();
    await rig.pass(30_000);
  }
}

const ofFirst = ({ tags = '' }) => tags.endsWith('_1');

/** The first alert's emergencies: how many were sent, and whether one still rings. */
async function emergenciesAfter(steps: readonly Step[]) {
  await play(steps);
  return [phone.messages.filter(ofFirst).length, phone.ringing().some(ofFirst)];
}

test.each<[string, Step[]]>([
  ['starts flapping and is up', [down, flapsUp]],
  ['flaps and is up again', [down, flapsDown, flapsUp]],
  ['flaps and is only a warning', [down, flapsDown, job('warning', true)]],
  ['keeps flapping', [down, flapsUp, flapsDown, wait(2), flapsUp, flapsDown, wait(2), flapsUp]],
  ['flaps, and is up after a restart', [down, flapsDown, restart, flapsUp]],
  ['flaps and stays up across a restart', [down, flapsUp, restart, wait(10)]],
  ['flaps and is up at its reminder', [() => route('phone', 30 * MINUTE), down, flapsUp, wait(31)]],
  ['flaps and is up when unacknowledged', [down, flapsDown, ack, flapsUp, unack]],
  ['drops to warning within the group interval', [down, job('warning')]],
  ['is silenced', [down, silence()]],
  ['enters maintenance', [full, silence({}, 'maintenance')]],
  ['is silenced after losing its results', [down, job('unknown'), wait(6), silence()]],
  ['is silenced while its node is down', [full, offline('db-1'), silence()]],
  ['is silenced and then unacknowledged', [down, ack, silence(), unack]],
  ['stays silenced across a restart', [down, silence(), restart]],
  [
    'is silenced during an outage of Pushover',
    [down, outage(true), silence(), wait(6), outage(false), wait(16)],
  ],
  ['recovers during a silence', [down, silence(), up, unsilence]],
  ['recovers except on a silenced node', [bothFull, silence({ nodeIds: ['db-2'] }), disk('ok')]],
  [
    'recovers except for a warning without results',
    [full, disk('warning', 'db-2'), disk('unknown', 'db-2'), wait(6), disk('ok')],
  ],
  ['is paused', [down, job('pending')]],
  ['is paused while flapping', [down, flapsDown, job('pending', true)]],
  ['is deleted', [down, () => sql('DELETE FROM "Monitor"')]],
  ['loses its node', [full, removeNode]],
  ['loses its node, which was down', [full, offline('db-1'), removeNode]],
  ['recovers after a route change', [down, reroute, up]],
  ['is silenced, and fires again on another route', [down, silence(), reroute, unsilence]],
  [
    'recovers after a change of devices',
    [down, () => rig.addChannel('phone', `${PUSHOVER_URL}?devices=tablet`), up],
  ],
  ['has its channel disabled', [down, enable(false)]],
  ['recovers after a restart', [down, restart, up]],
  ['recovers after the server has moved to another host', [down, otherHost, up]],
])('the emergency is cancelled if its alert %s', async (_, steps) => {
  expect(await emergenciesAfter(steps)).toEqual([1, false]);
});

test.each<[string, Step[]]>([
  ['starts flapping and is down', [down, flapsDown, wait(10)]],
  ['flaps and loses its results', [down, flapsDown, job('unknown', true), wait(6)]],
  ['is silenced on only one node', [bothFull, silence({ nodeIds: ['db-2'] })]],
  ['loses its results beside a warning', [full, disk('warning', 'db-2'), disk('unknown'), wait(6)]],
  ['is hidden by its node', [full, offline('db-1')]],
  ['is hidden by a parent', [behindRouter, offline('db-1'), wait(6), offline('router')]],
  ['is routed elsewhere', [down, reroute, wait(6)]],
  ['outlasts a restart', [down, restart, wait(6)]],
])('the emergency continues if its alert %s', async (_, steps) => {
  expect(await emergenciesAfter(steps)).toEqual([1, true]);
});

test.each<[string, Step[]]>([
  ['flaps and then stays down', [down, flapsUp, flapsDown, wait(5), wait(10)]],
  ['flaps and stays down across a restart', [down, flapsUp, flapsDown, wait(3), restart, wait(1)]],
  ['stops flapping and is down', [down, flapsUp, down]],
  [
    'flaps and is down at its reminder',
    [() => route('phone', 30 * MINUTE), down, flapsDown, wait(5), wait(31)],
  ],
  [
    'relapses after a withheld recovery',
    [full, offline('db-1'), () => rig.offline.clear(), disk('ok'), full, wait(10)],
  ],
  ['outlasts its silence', [down, silence(), wait(60)]],
  ['outlasts a silence and a restart', [down, silence(), restart, unsilence]],
  [
    'outlasts a silence and an outage of Pushover',
    [down, outage(true), silence(), unsilence, wait(6), outage(false), wait(16)],
  ],
  ['has its channel enabled again', [down, enable(false), enable(true)]],
])('a new emergency is sent if its alert %s', async (_, steps) => {
  expect(await emergenciesAfter(steps)).toEqual([2, true]);
});

test('a channel that joins while a flapping alert is up rings only once it stays down', async () => {
  expect(await emergenciesAfter([reroute, down, flapsUp, () => route('phone')])).toEqual([
    0,
    false,
  ]);
  expect(await emergenciesAfter([flapsDown, wait(5)])).toEqual([1, true]);
});

test('the phone shows why it stopped, without a sound, and other channels get nothing', async () => {
  await play([() => rig.route('phone', 'chat'), down, flapsDown, flapsUp, flapsDown, wait(5)]);
  await play([silence(), unsilence, enable(false)]);
  expect(phone.messages.slice(2).map(({ priority, title }) => [priority, title])).toEqual([
    [-1, expect.stringMatching(/still flapping; currently OK$/)],
    [2, expect.stringMatching(/still flapping; critical now$/)],
    [-1, expect.stringMatching(/; silenced$/)],
    [2, expect.stringMatching(/; critical now$/)],
    [-1, expect.stringMatching(/; this channel was disabled$/)],
  ]);
  expect(rig.receiver.messages).toHaveLength(2);
});

test.each<[string, Step[]]>([
  ['a silence', [down, silence(), unsilence]],
  ['an acknowledgement', [down, ack, unack]],
  ['flapping', [down, flapsUp, flapsDown, wait(5)]],
])('an emergency that resumes after %s says what is wrong', async (_, steps) => {
  await play(steps);
  expect(phone.ringing().map(({ message }) => message)).toEqual([
    expect.stringMatching(/down since/),
  ]);
});

test('the end of a silence does not read as a change of severity', async () => {
  await play([down, silence(), unsilence]);
  expect(phone.ringing()[0]?.title).toMatch(/still down; notifications resumed$/);
});
