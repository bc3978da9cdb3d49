import { formatExact } from '@/common/base/format';
import type { ChannelNotification } from './incident';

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
