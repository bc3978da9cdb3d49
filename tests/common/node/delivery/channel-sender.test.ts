import { expect, test } from 'vitest';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { FakeClock } from '../../../support/fake-clock';
import { aMessage } from '../../alerting/channels/messages';
import { type Answer, type Received, startReceiver } from './receiver';

/** Sends a message to a receiver that rejects some, and counts the requests. */
async function sent(line: string, refusal: string, isRefused: (received: Received) => boolean) {
  await using receiver = await startReceiver((received) =>
    isRefused(received) ? { status: 400, body: `{"description":"${refusal}"}` } : {},
  );
  const courier = createChannelSender({ clock: new FakeClock(), fetch: receiver.fetch });
  const outcome = await courier({ id: 'ops', settings: parseChannelUrl(line) }, aMessage());
  return { outcome, received: receiver.received };
}

test('a channel that rejects every message needs fixing, and the message stays queued', async () => {
  const { outcome } = await sent(
    'telegram://12:A-b@telegram?chats=5',
    'Bad Request: group chat was upgraded to a supergroup chat',
    () => true,
  );
  expect(outcome).toMatchObject({ is: 'failed', retryAfterMs: 300_000 });
  expect(outcome.response).toContain('upgraded to a supergroup chat');
});

test('a message too large for a channel falls back to one line', async () => {
  const { outcome, received } = await sent(
    'telegram://12:A-b@telegram?chats=5',
    'Bad Request: message is too long',
    ({ body }) => body.includes('since'),
  );
  expect(outcome.is).toBe('delivered');
  expect(outcome.response).toMatch(/^Delivered as a one-line summary\..*message is too long/);
  expect(received.at(-1)?.body).toContain('linux.disks is critical on');
});

test('a message rejected by a custom webhook is not retried', async () => {
  const { outcome, received } = await sent(
    'webhook+https://hook.example.com/in',
    'not mine',
    () => true,
  );
  expect(outcome.is).toBe('refused');
  expect(received).toHaveLength(1);
});

async function answeredWith(line: string, answer: Answer) {
  await using receiver = await startReceiver(() => answer);
  const courier = createChannelSender({ clock: new FakeClock(), fetch: receiver.fetch });
  return await courier({ id: 'ops', settings: parseChannelUrl(line) }, aMessage());
}

const TELEGRAM = 'telegram://12:A-b@telegram?chats=5';
const WEBHOOK = 'webhook+https://hook.example.com/in';
const WORKFLOW_OFF = {
  error: { code: 'WorkflowTriggerIsNotEnabled', message: 'trigger is not enabled.' },
};

test.each<[string, number, unknown, RegExp]>([
  [
    TELEGRAM,
    400,
    {
      description: 'Bad Request: group chat was upgraded to a supergroup chat',
      parameters: { migrate_to_chat_id: -1001557912345 },
    },
    /change “Chat” to -1001557912345/,
  ],
  [TELEGRAM, 400, { description: 'Bad Request: chat not found' }, /check “Chat”/],
  [TELEGRAM, 400, { description: 'Bad Request: TOPIC_CLOSED' }, /change “Topic”/],
  [TELEGRAM, 400, { description: 'Bad Request: message thread not found' }, /change “Topic”/],
  [
    TELEGRAM,
    400,
    { description: 'Bad Request: not enough rights to send text messages to the chat' },
    /allow it to send/,
  ],
  ['workflows://a.logic.azure.com/flow/signature', 400, WORKFLOW_OFF, /turn it on/],
  [WEBHOOK, 400, WORKFLOW_OFF, /turn it on/],
  ['discord://to-K_en99@123', 400, { code: 220001 }, /enter a “Thread”/],
  ['pagerduty:///eb243592faa24ba2a5511afdf565c889', 400, 'Invalid routing key', /integration key/],
  [WEBHOOK, 402, '', /billing/],
  [WEBHOOK, 405, '', /check the URL/],
  [WEBHOOK, 415, '', /JSON/],
  [WEBHOOK, 421, '', /check the URL/],
  [WEBHOOK, 426, '', /HTTPS/],
])(
  '%s keeps the message after HTTP %i with %j, and names the fix',
  async (line, status, said, fix) => {
    const body = typeof said === 'string' ? said : JSON.stringify(said);
    const outcome = await answeredWith(line, { status, body });
    expect(outcome).toMatchObject({ is: 'failed', response: expect.stringMatching(fix) });
  },
);

test.each<[string, Answer]>([
  [
    'a date',
    { headers: { 'retry-after': new Date(new FakeClock().wallMs() + 90_000).toUTCString() } },
  ],
  ['milliseconds in the body', { body: '{"errcode":"M_LIMIT_EXCEEDED","retry_after_ms":90000}' }],
])('a retry delay given as %s is respected', async (_, answer) => {
  const outcome = await answeredWith(WEBHOOK, { status: 429, ...answer });
  expect(outcome).toMatchObject({ is: 'failed', retryAfterMs: 90_000 });
});
