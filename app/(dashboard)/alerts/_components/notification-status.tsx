import { RelativeTime } from '@/app/_components/ui/relative-time';
import { cx } from '@/app/_lib/cx';
import type { IncidentRow } from '@/common/alerting/incident';
import { notificationText } from '@/common/alerting/notification-text';
import { grouped } from '@/common/base/grouped';

type Notified = Pick<IncidentRow, 'held' | 'standing' | 'toldMs' | 'notifications'>;

/** Which channels were notified of an incident, and why others were not. */
export function NotificationStatus({ row }: { readonly row: Notified }) {
  const { held, standing, toldMs, notifications = [] } = row;
  const notified = notifications.filter(({ deliveredMs }) => deliveredMs !== null);
  const byMinute = grouped(
    notified.toSorted((one, other) => (other.deliveredMs ?? 0) - (one.deliveredMs ?? 0)),
    ({ deliveredMs }) => Math.floor(((toldMs ?? 0) - (deliveredMs ?? 0)) / 60_000),
  );
  const undelivered = notifications.filter(({ state }) => state !== 'delivered');
  // The channel's own line explains an hourly limit.
  const isLimited = standing === 'needs-you' && undelivered.some(({ untilMs }) => untilMs !== null);
  return (
    <>
      {held !== '' && !isLimited && (
        <span className="block text-ink-2 first-letter:uppercase">{held}</span>
      )}
      {undelivered.map((one) => (
        <span
          key={one.channelId}
          className={cx(
            'block first-letter:uppercase',
            one.state === 'failing' || one.state === 'dropped' ? 'text-critical' : 'text-ink-2',
          )}
        >
          {notificationText(one)}
        </span>
      ))}
      {[...byMinute].map(([minute, some], index) => (
        <span key={minute}>
          {index === 0 ? 'Notified ' : '; '}
          {some.map(({ channelName }) => channelName).join(', ')}{' '}
          <RelativeTime atMs={some[0]?.deliveredMs ?? 0} />
        </span>
      ))}
      {toldMs !== null && notified.length === 0 && (
        <>
          Notified <RelativeTime atMs={toldMs} />
        </>
      )}
      {held === '' && notifications.length === 0 && 'No notifications yet'}
    </>
  );
}
