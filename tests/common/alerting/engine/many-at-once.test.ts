import { expect, test } from 'vitest';
import { channelTerms } from '@/common/alerting/alert-route';
import type { ChannelKindName } from '@/common/alerting/channels/channel-kind';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import { messageTexts } from '@/common/alerting/channels/text/message-texts';
import { previewMessage } from '@/common/alerting/channels/write-message';
import { checkOf, MINUTE, settingsOf, Watchroom } from './fleet';
import { eventsOf } from './pager-events';

test('10,000 checks failing in one second produce one readable message', () => {
  const room = new Watchroom();
  for (let node = 0; node < 500; node++) {
    const name = `web-${node}`;
    const checks = Array.from({ length: 20 }, (_, at) =>
      checkOf(name, `app.part-${at}`, 'critical'),
    );
    room.engine.observe(checks, room.nowMs + node * 2);
  }
  room.pass(5 * MINUTE);
  expect(room.sent).toHaveLength(1);
  const { incidents } = room.sent[0]?.message ?? { incidents: [] };
  expect(incidents).toHaveLength(20);
  expect(incidents[0]?.title).toMatch(/^app\.part-\d+ is critical on 500 nodes$/);
  expect(incidents.map(({ changes, leftOut }) => changes.length + leftOut)).toEqual(
    incidents.map(() => 500),
  );
  expect(JSON.stringify(room.sent[0]).length).toBeLessThan(32_000);
});

const CHECKS = Array.from({ length: 130 }, (_, at) => `app.part-${at}`);

/** All checks fail together and recover together. */
function roomOf(kind: ChannelKindName): Watchroom {
  const terms = deliveryTerms(kind, channelTerms.parse({}));
  const room = new Watchroom(settingsOf({ channels: { mail: terms } }));
  for (const severity of ['critical', 'ok'] as const) {
    room.see(...CHECKS.map((check) => checkOf('web-1', check, severity)));
    room.pass(10 * MINUTE);
  }
  return room;
}

test('simultaneous recoveries are all resolved in PagerDuty, within 120 events a minute', () => {
  const pager = parseChannelUrl('pagerduty:///eb243592faa24ba2a5511afdf565c889');
  const requests = roomOf('pagerduty').sent.map(({ message }) => eventsOf(pager, message));
  expect(Math.max(...requests.map(({ length }) => length))).toBeLessThanOrEqual(60);
  const keysOf = (action: string) =>
    requests.flat().flatMap((one) => (one.event_action === action ? one.dedup_key : []));
  expect(new Set(keysOf('trigger')).size).toBe(130);
  expect(keysOf('resolve').sort()).toEqual(keysOf('trigger').sort());
});

test('many incidents are notified in one message with a count', () => {
  const { sent } = roomOf('ntfy');
  expect(sent.map(({ message }) => message.kind)).toEqual(['problem', 'recovery']);
  const ntfy = parseChannelUrl('ntfy://ops');
  for (const { message } of sent) {
    expect(previewMessage(ntfy, message).text).toContain('and 110 more');
  }
});

test('the subject counts further recoveries as resolved', () => {
  const subjects = roomOf('ntfy').sent.map(({ message }) => messageTexts(message).subject(200));
  expect(subjects).toEqual([
    expect.stringMatching(/^(app.part-\d+ is critical on web-1; ){3}127 more alerts$/),
    expect.stringMatching(/is OK again on web-1; 129 other alerts resolved$/),
  ]);
});

test('a new incident leads an update of the same severity', () => {
  const room = new Watchroom();
  room.see(...['web-1', 'web-2', 'web-3'].map((node) => checkOf(node, 'app.old', 'critical')));
  room.pass(20 * MINUTE);
  room.see(checkOf('web-1', 'app.old', 'ok'), checkOf('db-1', 'app.new', 'critical'));
  room.pass(10 * MINUTE);
  expect(room.sent.at(-1)?.message.incidents.map(({ title }) => title)).toEqual([
    expect.stringContaining('db-1'),
    expect.stringContaining('web-2'),
  ]);
});

test('a recovery beside a new problem is not counted as an incident', () => {
  const room = new Watchroom();
  room.see(checkOf('web-1', 'app.old', 'critical'));
  room.pass(20 * MINUTE);
  room.see(checkOf('web-1', 'app.old', 'ok'), checkOf('db-1', 'app.new', 'critical'));
  room.pass(10 * MINUTE);
  expect(messageTexts(room.sent[1].message).subject(200)).toMatch(
    /db-1.*; 1 other alert resolved$/,
  );
});
