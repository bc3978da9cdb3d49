import { createHmac, timingSafeEqual } from 'node:crypto';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { describe, expect, test } from 'vitest';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliver } from '@/common/node/delivery/deliver';
import { FakeClock } from '../../../support/fake-clock';
import {
  aMessage,
  anIncident,
  RECOVERY,
  REMINDER,
  SEVERAL,
} from '../../alerting/channels/messages';
import { type Answer, startReceiver } from './receiver';

async function outcomeOf(line: string, answer: Answer) {
  await using receiver = await startReceiver(() => answer);
  return await deliver(parseChannelUrl(line), aMessage(), {
    clock: new FakeClock(),
    fetch: receiver.fetch,
  });
}

/** Needs operator action; the message stays queued until then. */
const MENDABLE = { is: 'failed', retryAfterMs: 300_000 };

describe('delivery outcomes', () => {
  test.each<[string, Answer, object]>([
    [
      'discord://to-K_en99@123',
      { status: 404, body: '{"message":"Unknown Webhook","code":10015}' },
      {
        ...MENDABLE,
        response:
          'The endpoint no longer exists; create it again and enter the new URL (HTTP 404: Unknown Webhook).',
      },
    ],
    [
      'discord://to-K_en99@123',
      { status: 429, headers: { 'retry-after': '3' } },
      { is: 'failed', retryAfterMs: 3_000 },
    ],
    [
      'discord://to-K_en99@123',
      { status: 500, body: '<html>' },
      { is: 'failed', response: 'The service returned a server error (HTTP 500).' },
    ],
    [
      'telegram://12:A-b@telegram?chats=5',
      {
        status: 429,
        body: '{"ok":false,"description":"Too Many Requests: retry after 14","parameters":{"retry_after":14}}',
      },
      { is: 'failed', retryAfterMs: 14_000 },
    ],
    [
      'slack://xoxb:1-2-x@alerts',
      { body: '{"ok":false,"error":"not_in_channel"}' },
      { ...MENDABLE, response: 'The bot is not in this channel; invite it with /invite.' },
    ],
    ['slack://xoxb:1-2-x@alerts', { body: '{"ok":false,"error":"ratelimited"}' }, { is: 'failed' }],
    [
      'slack://xoxb:1-2-x@alerts',
      { body: '<html>a login page</html>' },
      { is: 'failed', response: 'Slack returned an unexpected response.' },
    ],
    ['ntfy://ops', { status: 401, body: '{"error":"unauthorized"}' }, MENDABLE],
    ['ntfy://ops', { status: 413 }, { is: 'refused' }],
    [
      'ntfy://ops',
      { status: 302, headers: { location: 'http://169.254.169.254/' } },
      {
        ...MENDABLE,
        response: 'Redirects are not followed; enter the final URL (HTTP 302).',
      },
    ],
    ['ntfy://ops', { body: 'x'.repeat(3_000_000) }, { is: 'delivered', response: 'x'.repeat(300) }],
  ])('%s answered with %o', async (line, answer, expected) => {
    expect(await outcomeOf(line, answer)).toMatchObject(expected);
  });

  test('secrets echoed by a receiver are redacted', async () => {
    const body = '{"message":"no webhook 123/to-K_en99"}';
    const { response } = await outcomeOf('discord://to-K_en99@123', { status: 400, body });
    expect(response).toBe('The service rejected the message (HTTP 400: no webhook 123/…).');
  });

  test('a refused or dropped connection is retried', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const line = `webhook+http://127.0.0.1:${port}/`;
    const send = () => deliver(parseChannelUrl(line), aMessage(), { clock: new FakeClock() });
    expect(await send()).toEqual({
      is: 'failed',
      response: 'Cannot reach the service: connection closed by the remote host.',
    });
    await new Promise((resolve) => server.close(resolve));
    expect(await send()).toEqual({
      is: 'failed',
      response: 'Cannot reach the service: connection refused.',
    });
  });
});

describe('one thread per incident', () => {
  test('Slack: updates go to the thread of the first message', async () => {
    const ts = '1503435956.000247';
    await using receiver = await startReceiver(() => ({ body: `{"ok":true,"ts":"${ts}"}` }));
    const tools = { clock: new FakeClock(), fetch: receiver.fetch };
    const channel = parseChannelUrl('slack://xoxb:1-2-x@alerts');
    const first = await deliver(channel, aMessage(), tools);
    expect(first.threads).toEqual({ 42: ts });
    const threads = first.threads ?? {};
    const second = await deliver(channel, RECOVERY, { ...tools, threads });
    expect(second.threads).toEqual({});
    // A message about several incidents is posted at the top level, and their updates follow it.
    const third = await deliver(channel, SEVERAL, { ...tools, threads });
    expect(third.threads).toEqual({ 41: ts, 43: ts });
    expect(receiver.received.map(({ body }) => JSON.parse(body).thread_ts)).toEqual([
      undefined,
      ts,
      undefined,
    ]);
  });

  test('Matrix: important updates are room replies, and others stay in the thread', async () => {
    await using receiver = await startReceiver(() => ({ body: '{"event_id":"$1"}' }));
    const tools = { clock: new FakeClock(), fetch: receiver.fetch, threads: { 42: '$1' } };
    const channel = parseChannelUrl('matrix://:syt_1@m.example.com/?rooms=!a:example.com');
    const partly = aMessage({ kind: 'update', incidents: RECOVERY.incidents });
    for (const message of [RECOVERY, REMINDER, aMessage({ kind: 'update' }), partly]) {
      await deliver(channel, message, tools);
    }
    const kinds = receiver.received.map(({ body }) => JSON.parse(body)['m.relates_to'].rel_type);
    expect(kinds).toEqual([undefined, undefined, undefined, 'm.thread']);
  });

  test('PagerDuty: an incident is triggered, acknowledged and resolved under one key', async () => {
    await using receiver = await startReceiver();
    const tools = { clock: new FakeClock(), fetch: receiver.fetch };
    const channel = parseChannelUrl('pagerduty:///eb243592faa24ba2a5511afdf565c889');
    const taken = aMessage({ incidents: [anIncident({ ackedBy: 'ada' })] });
    for (const message of [aMessage(), taken, RECOVERY, aMessage({ kind: 'test' })]) {
      await deliver(channel, message, tools);
    }
    const events = receiver.received.map(({ body }) => JSON.parse(body));
    expect(events.map(({ event_action }) => event_action)).toEqual([
      'trigger',
      ...['trigger', 'acknowledge'],
      'resolve',
      ...['trigger', 'resolve'],
    ]);
    expect(new Set(events.map(({ dedup_key }) => dedup_key)).size).toBe(1);
  });
});

test('PagerDuty: re-paging comes last, since one failure resends all events', async () => {
  await using receiver = await startReceiver();
  const tools = { clock: new FakeClock(), fetch: receiver.fetch };
  const channel = parseChannelUrl('pagerduty:///eb243592faa24ba2a5511afdf565c889');
  const incidents = [anIncident({ id: '1', isReleased: true }), anIncident({ id: '2' })];
  await deliver(channel, aMessage({ incidents }), tools);
  const events = receiver.received.map(({ body }) => JSON.parse(body));
  expect(events.map(({ event_action: action, dedup_key: key }) => [action, key.at(-1)])).toEqual([
    ['trigger', '2'],
    ['resolve', '1'],
    ['trigger', '1'],
  ]);
});

describe('a webhook is signed', () => {
  const key = Buffer.from('0123456789abcdef01234567');
  const secret = encodeURIComponent(`whsec_${key.toString('base64')}`);

  /** An independent implementation of the specification's signature check. */
  function isGenuine(headers: Record<string, unknown>, body: string, withKey: Buffer): boolean {
    const content = [headers['webhook-id'], headers['webhook-timestamp'], body].join('.');
    const expected = createHmac('sha256', withKey).update(content, 'utf8').digest();
    return String(headers['webhook-signature'])
      .split(' ')
      .map((each) => each.split(','))
      .filter(([version]) => version === 'v1')
      .some(([, signature = '']) => timingSafeEqual(Buffer.from(signature, 'base64'), expected));
  }

  test('verifiably; a retry has the same ID and a new timestamp', async () => {
    await using receiver = await startReceiver();
    const clock = new FakeClock();
    const channel = parseChannelUrl(`webhook+https://:${secret}@hook.example.com/in`);
    const tools = { clock, fetch: receiver.fetch };
    await deliver(channel, aMessage(), tools);
    await clock.advance(61_000);
    await deliver(channel, aMessage(), tools);
    const [first, second] = receiver.received;
    if (first === undefined || second === undefined) throw new Error('two were sent');
    expect(isGenuine(first.headers, first.body, key)).toBe(true);
    expect(isGenuine(first.headers, `${first.body} `, key)).toBe(false);
    expect(isGenuine(first.headers, first.body, Buffer.from('another'))).toBe(false);
    expect(second.headers['webhook-id']).toBe(first.headers['webhook-id']);
    expect(Number(second.headers['webhook-timestamp'])).toBe(
      Number(first.headers['webhook-timestamp']) + 61,
    );
    expect(JSON.stringify(first)).not.toContain('whsec_');
  });
});
