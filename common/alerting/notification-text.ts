import { formatExact } from '@/common/base/format';
import type { ChannelNotification, DeliveryRow } from './incident';

/** `delivery to ops is failing: …`. Only an accepted message is called "notified". */
export function notificationText({
  channelName,
  state,
  reason,
  untilMs,
}: ChannelNotification): string {
  switch (state) {
    case 'delivered':
      return `notified ${channelName}`;
    case 'queued':
      return `queued for ${channelName}`;
    case 'withheld': {
      const until = untilMs === null ? '' : ` until ${formatExact(untilMs, 'UTC')}`;
      return `withheld from ${channelName}${until}: ${reason}`;
    }
    case 'failing':
      return `delivery to ${channelName} is failing: ${reason}`;
    case 'dropped':
      return `not delivered to ${channelName}: ${reason}`;
  }
}

const MESSAGES: Readonly<Record<DeliveryRow['kind'], string>> = {
  problem: 'the alert',
  update: 'an update',
  reminder: 'a reminder',
  escalation: 'an escalation',
  closed: 'the closing notification',
  recovery: 'the resolved notification',
  test: 'a test',
};

/** What happened to one message: `ops received the alert`. */
export function deliveryText({ channelName, kind, state }: DeliveryRow): string {
  const message = MESSAGES[kind];
  switch (state) {
    case 'delivered':
      return `${channelName} received ${message}`;
    case 'waiting':
      return `${channelName} has not yet received ${message}`;
    case 'refused':
      return `${channelName} rejected ${message}`;
    case 'expired':
      return `${channelName} did not receive ${message} within a week`;
    case 'merged':
      return `${channelName} was due to receive ${message}, which was merged into a later message`;
  }
}
