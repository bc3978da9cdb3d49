import { afterEach, beforeEach, expect, test } from 'vitest';
import { SlackBot } from '@/agent/api/slack/slack-bot';
import type { SlackSource } from '@/agent/api/slack/slack-commands';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import { viewOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';
import { checkRan } from '../../../support/shipped-handlers';
import { SlackApi, slackBody } from '../../../support/slack-api';

const SOON = { timeout: 15_000, interval: 20 };
const BOSS = 'U0BOSS';

let slack: SlackApi;
let bot: SlackBot;
let ran: string[];
beforeEach(async () => {
  slack = await SlackApi.start();
  ran = [];
  const { url: api, appToken, botToken } = slack;
  const choice = { api, appToken, botToken, people: [BOSS], serverToken: undefined };
  bot = new SlackBot({ clock: systemClock, log: new QuietLog(), choice, agent: agentOf() });
  bot.start();
  await expect.poll(() => slack.connections, SOON).toBe(1);
});
afterEach(async () => {
  bot.stop();
  await slack[Symbol.asyncDispose]();
});

function disks() {
  const happening = checkRan('ok', 'critical', '/ is at 97 %\nmore');
  if (happening.on !== 'check') throw new Error('it is a check');
  return happening.check;
}

/** An agent with one failing check, among three members. */
function agentOf(): SlackSource {
  const check = disks();
  return {
    info: () => ({ name: 'web-1' }) as ReturnType<SlackSource['info']>,
    members: () => [
      viewOf(1, { metadata: { groups: ['redis'], zone: 'paris' } }),
      viewOf(2, {
        metadata: { groups: ['redis'], zone: 'lyon', addresses: ['[2001:db8::7]:6768'] },
      }),
      viewOf(3, { metadata: { groups: ['redis'], zone: 'paris' }, state: 'dead' }),
    ],
    checks: () => [check],
    check(name) {
      if (name === check.id) return check;
      throw new AppError('NOT_FOUND', `There is no check ${name}.`);
    },
    async runCheck(name) {
      ran.push(name);
      return check;
    },
    async askAlerts() {
      throw new AppError('UNREACHABLE', 'The server does not answer.');
    },
  };
}

/** The bot's messages, in order. */
const answers = () => slack.written.map(({ blocks }) => blocks?.[0]?.text.text ?? '');
async function answer(): Promise<string> {
  await expect.poll(() => slack.written.length, SOON).toBe(1);
  return answers()[0] ?? '';
}

test('replies to mentions in a thread, and to direct messages without one', async () => {
  slack.mention('U0ANY', 'state');
  expect(await answer()).toBe('linux.disks: critical, / is at 97 %');
  slack.direct('U0ANY', 'members redis');
  await expect.poll(() => slack.written.length, SOON).toBe(2);
  expect(answers()[1]).toMatch(/^web-1: alive, zone paris\n.*\nweb-3: dead, zone paris$/);
  expect(slack.written[0]).toEqual({
    ...slackBody('answer-request'),
    thread_ts: '1767225600.000001',
  });
  expect(slack.written[1]).toMatchObject({ channel: 'D0ONE' });
  expect(slack.written[1]).not.toHaveProperty('thread_ts');
});

test.each([
  ['redis.group.paris.opsbro', '192.0.2.1 web-1'],
  ['<http://redis.group.opsbro|redis.group.opsbro>', '192.0.2.1 web-1\n2001:db8::7 web-2'],
  ['WEB-2.name.lyon.opsbro.', '2001:db8::7 web-2'],
  ['web-3.name.opsbro', 'No member matches web-3.name.opsbro.'],
  ['redis.opsbro', expect.stringMatching(/^Expected GROUP\.group\.ZONE\.opsbro/)],
])('a lookup of %s returns addresses as DNS would', async (name, expected) => {
  slack.direct('U0ANY', name);
  expect(await answer()).toEqual(expected);
});

test('accepts commands only from users in the local configuration', async () => {
  slack.mention('U0ANY', 'run linux.disks');
  expect(await answer()).toMatch(/^You have read-only access/);
  expect(ran).toEqual([]);
  slack.mention(BOSS, 'run linux.disks');
  await expect.poll(() => ran, SOON).toEqual(['linux.disks']);
});

test('explains failures and replies to unknown commands with help', async () => {
  slack.direct('U0ANY', 'alerts');
  expect(await answer()).toBe('The server does not answer.');
  slack.direct('U0ANY', 'constructor');
  await expect.poll(() => slack.written.length, SOON).toBe(2);
  expect(answers()[1]).toMatch(/^OpsBro agent on web-1\. Commands:\nmembers \[GROUP\]/);
});

test('deduplicates events, ignores bots and acknowledges everything', async () => {
  const envelope = slack.direct('U0ANY', 'state');
  slack.say({ ...envelope, envelope_id: 'again', retry_attempt: 1 });
  slack.direct('U0BOT', 'state', { bot_id: 'B0BRO' });
  slack.say('no envelope');
  slack.direct('U0ANY', 'state linux.nothing');
  await expect.poll(() => slack.written.length, SOON).toBe(2);
  expect(answers().sort()).toEqual([
    'There is no check linux.nothing.',
    'linux.disks: critical, / is at 97 %',
  ]);
  expect(slack.acknowledged).toEqual(['envelope-1', 'again', 'envelope-2', 'envelope-3']);
});

test('reconnects when Slack refreshes the connection', async () => {
  slack.say(slackBody('disconnect'));
  await expect.poll(() => slack.connections, SOON).toBe(2);
  slack.direct('U0ANY', 'state');
  expect(await answer()).toContain('linux.disks');
});
