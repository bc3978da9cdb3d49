import { useQuery } from '@tanstack/react-query';
import { BellOff, BellRing, UserCheck } from 'lucide-react';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useTRPC } from '@/app/_lib/trpc';
import type { IncidentDetail } from '@/common/alerting/incident';
import { NotificationStatus } from '../../_components/notification-status';
import { reasonsOf, routingPath } from './prepare-incident';

/** Who was notified and who acknowledged the alert, or why nobody was. */
export function NotificationSummary({ incident }: { incident: IncidentDetail }): ReactElement {
  const { ack, toldMs, closedMs, notifications = [] } = incident;
  const channels = useQuery(useTRPC().channels.list.queryOptions());
  const hasChannel = channels.data?.length !== 0;
  const isAcknowledged = ack !== null && closedMs === null;
  const bell = toldMs === null ? BellOff : BellRing;
  const Icon = isAcknowledged ? UserCheck : bell;
  return (
    <section
      aria-label="Notifications"
      className="flex flex-wrap items-start gap-x-2.5 gap-y-1 rounded-lg border border-line bg-surface px-4 py-3"
    >
      <Icon aria-hidden className="mt-0.5 size-4 shrink-0 text-ink-2" strokeWidth={1.75} />
      <div className="min-w-0 flex-1 basis-56 [overflow-wrap:anywhere]">
        {toldMs === null && <p className="font-medium">Nobody was notified</p>}
        {notifications.length > 0 && (
          <p>
            <NotificationStatus row={{ ...incident, held: '' }} />
          </p>
        )}
        {reasonsOf(incident).map((reason) => (
          <p key={reason} className="text-ink-2 first-letter:uppercase">
            {reason}
          </p>
        ))}
        {isAcknowledged && (
          <p className="text-ink-2">
            Acknowledged by {ack.by} <RelativeTime atMs={ack.atMs} />
            {ack.comment !== '' && `: ${ack.comment}`}
          </p>
        )}
      </div>
      {!channels.isPending && (
        <ButtonLink href={hasChannel ? routingPath(incident) : '/alerts/channels'} prefetch={false}>
          {hasChannel ? 'Who is notified when' : 'Add a channel'}
        </ButtonLink>
      )}
    </section>
  );
}
