import { afterEach, beforeEach, expect, test } from 'vitest';
import { checkRan, groupAdded, ShippedHandlers } from '../../support/shipped-handlers';
import { SlackApi } from '../../support/slack-api';

let slack: SlackApi;
beforeEach(async () => {
  slack = await SlackApi.start();
});
afterEach(() => slack[Symbol.asyncDispose]());

test('a check change is posted in its colour, without mentions', async () => {
  using handlers = new ShippedHandlers('slack', { SLACK_TOKEN: slack.botToken });
  await handlers.open({ enabled: true, api: slack.url });
  handlers.tell(checkRan('ok', 'critical', 'full <!channel> & more'));
  handlers.tell(groupAdded('web'));
  expect(await handlers.done(1)).toMatchObject({ state: 'ok', text: 'notified #alerts' });
  const [message, ...more] = slack.written;
  expect(more).toEqual([]);
  expect(message).toMatchObject({ channel: '#alerts', attachments: [{ color: 'danger' }] });
  expect(message?.attachments?.[0]?.text).toBe(
    '*linux.disks* is critical on *web-1* (was ok)\nfull &lt;!channel&gt; &amp; more',
  );
});

test('hosts in the group post by default, and others do not', async () => {
  using handlers = new ShippedHandlers('slack');
  const own = { token: slack.botToken, api: slack.url, channel: '#ops' };
  await handlers.open(own);
  handlers.tell(checkRan('ok', 'critical', ''));
  await handlers.open({ ...own, enabled_if_group: 'linux' });
  handlers.tell(checkRan('critical', 'ok', ''));
  await handlers.done(1);
  expect(slack.written).toMatchObject([{ channel: '#ops', attachments: [{ color: 'good' }] }]);
});

test('delivery failures have actionable messages', async () => {
  using handlers = new ShippedHandlers('slack');
  await handlers.open({ enabled: true, api: slack.url });
  handlers.tell(checkRan('ok', 'critical', ''));
  expect((await handlers.done(1)).text).toMatch(/Set the slack\.token parameter/);
  await handlers.open({ enabled: true, api: slack.url, token: 'xoxb-wrong' });
  handlers.tell(checkRan('ok', 'critical', ''));
  expect((await handlers.done(2)).text).toMatch(/Slack rejected the token/);
});
