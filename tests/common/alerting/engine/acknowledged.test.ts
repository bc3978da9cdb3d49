import { expect, test } from 'vitest';
import { channelTerms } from '@/common/alerting/alert-route';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import { checkOf, HOUR, MINUTE, routeOf, SECOND, settingsOf, Watchroom } from './fleet';
import { eventsOf } from './pager-events';

const PAGER = parseChannelUrl('pagerduty:///eb243592faa24ba2a5511afdf565c889');
const DISKS = 'linux.disks';

function startRoom(): Watchroom {
  const terms = channelTerms.parse({});
  const channels = { mail: deliveryTerms('mail', terms), pager: deliveryTerms('pagerduty', terms) };
  const steps = [{ afterMs: 0, channelIds: ['mail', 'pager'] }];
  const room = new Watchroom(settingsOf({ channels, routes: [routeOf({ steps })] }));
  room.see(checkOf('db-1', DISKS, 'warning'));
  room.pass(MINUTE);
  expect(heard(room)).toEqual({ mail: ['problem'], pager: ['trigger'] });
  return room;
}

/** The messages sent to each channel since the last call. */
function heard(room: Watchroom) {
  const sent = room.sent.splice(0);
  const to = (id: string) => sent.filter(({ channelId }) => channelId === id);
  return {
    mail: to('mail').map(({ message }) => message.kind),
    pager: to('pager').flatMap(({ message }) =>
      eventsOf(PAGER, message).map((one) => one.event_action),
    ),
  };
}

function take(room: Watchroom, untilMs: number | null = null): void {
  const ack = { by: 'ada', atMs: room.nowMs, comment: '', untilMs, isSticky: false };
  room.engine.acknowledge('1', ack, room.nowMs);
}

test('an acknowledgement is sent to PagerDuty immediately, without notifying other channels', () => {
  const room = startRoom();
  take(room);
  room.pass(SECOND);
  expect(heard(room)).toEqual({ mail: [], pager: ['acknowledge'] });
  room.pass(24 * HOUR);
  expect(heard(room)).toEqual({ mail: [], pager: [] });
  room.see(checkOf('db-1', DISKS, 'ok'));
  room.pass(MINUTE);
  expect(heard(room)).toEqual({ mail: ['recovery'], pager: ['resolve'] });
});

test('PagerDuty pages again when the acknowledgement ends', () => {
  const room = startRoom();
  take(room, room.nowMs + HOUR);
  room.pass(HOUR - SECOND);
  expect(heard(room).pager).toEqual(['acknowledge']);
  room.pass(2 * SECOND);
  expect(heard(room)).toEqual({ mail: [], pager: ['resolve', 'trigger'] });
});

test('PagerDuty pages again when an acknowledged incident worsens', () => {
  const room = startRoom();
  take(room);
  room.pass(10 * MINUTE);
  expect(heard(room).pager).toEqual(['acknowledge']);
  room.see(checkOf('db-1', DISKS, 'critical'));
  room.pass(MINUTE);
  expect(heard(room)).toEqual({ mail: ['update'], pager: ['resolve', 'trigger'] });
  room.pass(HOUR);
  expect(heard(room)).toEqual({ mail: [], pager: [] });
});
