import type { AlertMessage } from '@/common/alerting/alert-message';
import type { ChannelSettings } from '@/common/alerting/channels/channel-settings';
import { writeMessage } from '@/common/alerting/channels/write-message';

export interface PagerEvent {
  readonly event_action: 'trigger' | 'acknowledge' | 'resolve';
  readonly dedup_key: string;
}

/** The PagerDuty events for a message. */
export function eventsOf(pager: ChannelSettings, message: AlertMessage): readonly PagerEvent[] {
  return writeMessage(pager, message).map((request) =>
    JSON.parse(request.is === 'http' ? request.body : ''),
  );
}
