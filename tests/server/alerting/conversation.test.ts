import { afterAll, beforeAll, expect, test } from 'vitest';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { FakeClock } from '../../support/fake-clock';
import { SlackApi } from '../../support/slack-api';
import { AlertRig } from './alert-rig';

let slack: SlackApi;
let rig: AlertRig;
beforeAll(async () => {
  slack = await SlackApi.start();
  const led = (url: string, init: RequestInit) =>
    fetch(url.replace('https://slack.com/api', slack.url), init);
  rig = await AlertRig.start(createChannelSender({ clock: new FakeClock(), fetch: led }));
});
afterAll(async () => {
  await rig[Symbol.asyncDispose]();
  await slack[Symbol.asyncDispose]();
});

test('an incident uses one Slack thread, broadcasts its worst state and bypasses a locked thread', async () => {
  await rig.addNodes('db-1');
  await rig.addChannel('ops', `slack://${slack.botToken.replace('-', ':')}@alerts`);
  await rig.route('ops');
  await rig.look();
  for (const state of ['warning', 'critical', 'ok'] as const) {
    if (state === 'ok') slack.lockThreads();
    await rig.check('db-1', 'linux.disks', state);
    await rig.pass(60_000);
  }
  const first = '1767225601.000001';
  const places = slack.written.map(({ thread_ts, reply_broadcast }) => [
    thread_ts,
    reply_broadcast,
  ]);
  expect(places).toEqual([
    [undefined, undefined],
    [first, true],
    [undefined, undefined],
  ]);
});
