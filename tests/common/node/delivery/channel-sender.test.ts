import { expect, test } from 'vitest';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { FakeClock } from '../../../support/fake-clock';
import { aMessage } from '../../alerting/channels/messages';
import { type Received, startReceiver } from './receiver';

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
