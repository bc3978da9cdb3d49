import { describe, expect, test } from 'vitest';
import type { z } from 'zod';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliver } from '@/common/node/delivery/deliver';
import { FakeClock } from '../../../support/fake-clock';
import * as forms from '../../alerting/channels/medium-forms';
import {
  aMessage,
  ESCALATION,
  HOSTILE_MESSAGE,
  HUGE,
  RECOVERY,
  REMINDER,
  SEVERAL,
} from '../../alerting/channels/messages';
import { startReceiver } from './receiver';

const KEY = 'eb243592faa24ba2a5511afdf565c889';
const FLOW = 'https://e1.environment.api.powerplatform.com/workflows/w1?api-version=1&sig=S1';

interface Medium {
  readonly line: string;
  readonly form: z.ZodType;
  readonly method?: string;
  readonly url: string | RegExp;
  readonly headers?: Readonly<Record<string, string>>;
  readonly answer?: string;
}

const MEDIA: readonly Medium[] = [
  {
    line: 'slack://T0/B0/Xy9',
    form: forms.slackWebhook,
    url: 'https://hooks.slack.com/services/T0/B0/Xy9',
    answer: 'ok',
  },
  {
    line: 'slack://xoxb:1-2-x@alerts',
    form: forms.slackMessage,
    url: 'https://slack.com/api/chat.postMessage',
    headers: { authorization: 'Bearer xoxb-1-2-x' },
    answer: '{"ok":true,"channel":"C1","ts":"1503435956.000247"}',
  },
  {
    line: 'discord://to-K_en@123',
    form: forms.discordMessage,
    url: 'https://discord.com/api/webhooks/123/to-K_en?wait=true',
  },
  { line: FLOW, form: forms.teamsMessage, url: FLOW },
  {
    line: 'telegram://12:A-b@telegram?chats=-100',
    form: forms.telegramMessage,
    url: 'https://api.telegram.org/bot12:A-b/sendMessage',
    answer: '{"ok":true,"result":{"message_id":77}}',
  },
  {
    line: 'ntfy://me:pw@push.example.com/base/ops',
    form: forms.ntfyMessage,
    url: 'https://push.example.com/base/',
    headers: { authorization: `Basic ${btoa('me:pw')}` },
  },
  {
    line: 'gotify://push.example.com/A.b-1',
    form: forms.gotifyMessage,
    url: 'https://push.example.com/message',
    headers: { 'x-gotify-key': 'A.b-1' },
  },
  {
    line: 'matrix://:syt_1@m.example.com/?rooms=!a:example.com',
    form: forms.matrixMessage,
    method: 'PUT',
    url: /^https:\/\/m\.example\.com\/_matrix\/client\/v3\/rooms\/!a%3Aexample\.com\/send\/m\.room\.message\/0f8e5c1d$/,
    headers: { authorization: 'Bearer syt_1' },
    answer: '{"event_id":"$e1"}',
  },
  {
    line: `pagerduty:///${KEY}`,
    form: forms.pagerdutyEvent,
    url: 'https://events.pagerduty.com/v2/enqueue',
  },
  {
    line: 'webhook+https://hook.example.com/in?x=1',
    form: forms.webhookEnvelope,
    url: 'https://hook.example.com/in?x=1',
    headers: { 'webhook-id': '0f8e5c1d' },
  },
];

const MESSAGES = {
  problem: aMessage(),
  SEVERAL,
  RECOVERY,
  REMINDER,
  ESCALATION,
  HOSTILE_MESSAGE,
  HUGE,
  agent: aMessage({ source: { name: 'db-1', url: null } }),
  nothing: aMessage({ incidents: [], severity: 'ok' }),
};

describe.each(MEDIA)(
  '$line',
  ({ line, form, method = 'POST', url, headers = {}, answer = '{}' }) => {
    test.each(Object.entries(MESSAGES))('%s has the documented form', async (name, message) => {
      await using receiver = await startReceiver(() => ({ body: answer }));
      const tools = { clock: new FakeClock(), fetch: receiver.fetch, timeZone: 'UTC' };
      const outcome = await deliver(parseChannelUrl(line), message, tools);
      // Without an incident, PagerDuty has nothing to trigger.
      if (name === 'nothing' && line.startsWith('pagerduty')) return;
      expect(outcome).toMatchObject({ is: 'delivered' });
      expect(receiver.received.length).toBeGreaterThan(0);
      for (const received of receiver.received) {
        expect(received.method).toBe(method);
        expect(received.url).toMatch(url);
        expect(received.headers).toMatchObject({ ...headers, 'user-agent': 'OpsBro' });
        expect(form.safeParse(JSON.parse(received.body)).error).toBeUndefined();
      }
    });
  },
);

/** Every string in the request body. */
function textsOf(body: string): string[] {
  const texts: string[] = [];
  JSON.parse(body, (_, value) => {
    if (typeof value === 'string') texts.push(value);
    return value;
  });
  return texts;
}

async function sentThrough({ line, answer = '{}' }: Medium): Promise<string> {
  await using receiver = await startReceiver(() => ({ body: answer }));
  const tools = { clock: new FakeClock(), fetch: receiver.fetch };
  await deliver(parseChannelUrl(line), HOSTILE_MESSAGE, tools);
  return receiver.received[0]?.body ?? '';
}

describe('untrusted host output', () => {
  const forPeople = MEDIA.filter(({ line }) => !line.startsWith('webhook'));

  test.each(forPeople)('cannot reverse or hide text through $line', async (medium) => {
    const texts = textsOf(await sentThrough(medium));
    expect(texts.join(' ')).toContain('gnp.exe');
    for (const text of texts)
      expect(text).not.toMatch(/(?!\n)\p{Cc}|\p{Surrogate}|[\u202a-\u202e]/u);
  });

  const through = async (start: string) => {
    const medium = MEDIA.find(({ line }) => line.startsWith(start));
    return textsOf(medium === undefined ? '' : await sentThrough(medium));
  };

  test('creates no mentions or links in Slack', async () => {
    const medium = MEDIA.find(({ line }) => line.startsWith('slack://xoxb'));
    const { text, attachments } = forms.slackMessage.parse(
      JSON.parse(medium === undefined ? '' : await sentThrough(medium)),
    );
    const blocks = attachments.flatMap((each) => each.blocks.map((block) => block.text));
    const marked = blocks.filter(({ type }) => type === 'mrkdwn').map((each) => each.text);
    expect(marked.length).toBeGreaterThan(0);
    // Plain text is shown as it is.
    for (const each of [text, ...marked])
      expect(each).not.toMatch(/<(?!https:\/\/ops\.example\.com)/);
  });

  test('is escaped in Telegram and Matrix', async () => {
    for (const start of ['telegram', 'matrix']) {
      const marked = (await through(start)).find((text) => text.includes('<b>')) ?? '';
      const rest = marked.replace(
        /<\/?b>|<br>|<a href="https:\/\/ops\.example\.com[^"]*">|<\/a>/g,
        '',
      );
      expect(rest).toContain('&lt;script&gt;');
      expect(rest).not.toMatch(/[<>]/);
    }
  });

  test('is escaped in Discord', async () => {
    const text = (await through('discord')).join('\n');
    expect(text).toContain('\\@everyone');
    expect(text).not.toMatch(/(?<!\\)@everyone|(?<!\\)\*b\\?\*|(?<!\\)\[x/);
  });
});
