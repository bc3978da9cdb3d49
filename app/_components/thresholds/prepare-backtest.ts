import type { PastAlerts } from '@/common/alerting/incident';
import { formatCount, formatPlural, formatSeconds } from '@/common/base/format';

/** Formats the problem count and median duration. */
export function problemText({ problems, medianMs }: PastAlerts): string {
  if (problems === 0) return 'no problems';
  const length = formatSeconds(medianMs / 1_000);
  const half = problems === 1 ? `, lasting ${length}` : `, median duration ${length}`;
  return `${formatPlural(problems, 'problem')}${half}`;
}

/** `12 messages to Ops room, 3 to Pager` */
export function messageText({ messages, problems }: PastAlerts): string {
  if (messages === null) return 'too many messages to count';
  if (problems === 0) return '';
  if (messages.length === 0) return 'no notifications with the current routes';
  return messages
    .map(({ channel, messages: count }, index) => {
      return `${index === 0 ? formatPlural(count, 'message') : formatCount(count)} to ${channel}`;
    })
    .join(', ');
}
