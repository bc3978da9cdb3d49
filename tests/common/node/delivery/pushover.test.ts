import { expect, test } from 'vitest';
import { formatChannelUrl, parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliver } from '@/common/node/delivery/deliver';
import { FakeClock } from '../../../support/fake-clock';
import {
  PUSHOVER_URL,
  startPushover,
  PUSHOVER_TOKEN as token,
  PUSHOVER_USER as user,
} from '../../../support/pushover';
import * as sample from '../../alerting/channels/messages';
import { type Answer, startReceiver } from './receiver';

const clock = new FakeClock();
const { aMessage, RECOVERY, REMINDER, SEVERAL, ESCALATION, HOSTILE_MESSAGE, HUGE } = sample;

test.each(Object.entries({ RECOVERY, REMINDER, SEVERAL, ESCALATION, HOSTILE_MESSAGE, HUGE }))(
  '%s has the documented form',
  async (_, message) => {
    await using phone = await startPushover();
    const channel = parseChannelUrl(`${PUSHOVER_URL}?devices=phone, tablet&sound=siren`);
    expect(await deliver(channel, message, { clock, fetch: phone.fetch })).toMatchObject({
      is: 'delivered',
    });
    expect(phone.messages[0]?.device).toBe('phone,tablet');
  },
);

test.each([
  ['', 'problem', { priority: 2, retry: 60, expire: 3_000 }],
  ['', 'test', { priority: 2, expire: 60 }],
  ['?priority=high', 'problem', { priority: 1 }],
  ['?priority=-1', 'problem', { priority: 0 }],
] as const)('with "%s", a %s has %o', async (query, kind, expected) => {
  await using phone = await startPushover();
  const channel = parseChannelUrl(PUSHOVER_URL + query);
  await deliver(channel, aMessage({ kind }), { clock, fetch: phone.fetch });
  expect(phone.messages).toMatchObject([expected]);
});

test.each([
  [`pushover://shoutrrr:${token}@${user}/?devices=a,b`, { devices: 'a,b' }],
  [`pover://${user}@${token}/a/b?priority=high`, { devices: 'a,b', priority: 'high' }],
  [`pover://${user}@${token}?priority=2&sound=siren`, { sound: 'siren' }],
  [`${PUSHOVER_URL}?server=http://127.0.0.1:81`, { server: 'http://127.0.0.1:81' }],
])('reads %s', (url, values) => {
  const channel = parseChannelUrl(url);
  expect(channel).toEqual({ kind: 'pushover', values: { user, token, ...values } });
  expect(parseChannelUrl(formatChannelUrl(channel))).toEqual(channel);
});

test.each<[Answer, RegExp]>([
  [{ status: 400, body: '{"user":"invalid","errors":["x"],"status":0}' }, /user key/],
  [{ status: 400, body: '{"token":"invalid","errors":["x"],"status":0}' }, /application token/],
  [{ status: 400, body: '{"errors":["group has no users"],"status":0}' }, /group has no users/],
  [{ body: '{"status":1,"info":"no active devices to send to"}' }, /no active device/],
  [{ body: '<html>Sign in</html>' }, /not from Pushover/],
  [{ status: 429, body: '{"status":0}' }, /Rate limited/],
])('a message waits after %o', async (answer, response) => {
  await using receiver = await startReceiver(() => answer);
  const tools = { clock, fetch: receiver.fetch };
  expect(await deliver(parseChannelUrl(PUSHOVER_URL), aMessage(), tools)).toMatchObject({
    is: 'failed',
    response: expect.stringMatching(response),
  });
});

test('a rejected cancellation does not hold back the recovery', async () => {
  await using receiver = await startReceiver(({ url }) =>
    url.includes('cancel') ? { status: 404 } : { body: '{"status":1}' },
  );
  const tools = { clock, fetch: receiver.fetch };
  expect((await deliver(parseChannelUrl(PUSHOVER_URL), RECOVERY, tools)).is).toBe('delivered');
  expect(receiver.received.map(({ path }) => path.split('/')[2])).toEqual([
    'receipts',
    'messages.json',
  ]);
});

test.each([
  ['update', 'critical', true, 0],
  ['reminder', 'critical', true, 0],
  ['problem', 'critical', true, 2],
  ['update', 'warning', true, 2],
  ['update', 'critical', false, 2],
] as const)(
  'an %s from %s, flapping: %s, has priority %i',
  async (kind, from, isFlapping, priority) => {
    await using phone = await startPushover();
    const incident = sample.anIncident();
    const changes = incident.changes.map((change) => ({ ...change, from, isFlapping }));
    const message = aMessage({ kind, incidents: [{ ...incident, changes }] });
    await deliver(parseChannelUrl(PUSHOVER_URL), message, { clock, fetch: phone.fetch });
    expect(phone.messages).toMatchObject([{ priority }]);
  },
);

test.each([
  [{ ackedBy: 'Ada' }, 'warning', '', 0],
  [{ ackedBy: 'Ada' }, 'unknown', '', 0],
  [{ ackedBy: 'Ada' }, 'ok', '', 0],
  [{ isRinging: false }, 'warning', '', 0],
  [{ isRinging: false }, 'critical', '?priority=high', 1],
] as const)('a stop by %o does not hide a change to %s', async (stop, to, query, priority) => {
  await using phone = await startPushover();
  const incident = sample.anIncident();
  const changes = incident.changes.map((change) => ({ ...change, to }));
  const url = 'https://ops.example.org/alerts/2';
  const incidents = [
    { ...incident, id: '1', title: 'Old', changes: [], ...stop },
    { ...incident, id: '2', title: 'New', changes, severity: to, url },
  ];
  const tools = { clock, fetch: phone.fetch };
  await deliver(parseChannelUrl(PUSHOVER_URL + query), aMessage({ incidents }), tools);
  expect(phone.messages).toMatchObject([
    { title: 'Old', priority: -1 },
    { title: 'New', priority, url },
  ]);
});
