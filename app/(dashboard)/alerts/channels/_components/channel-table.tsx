'use client';
import Link from 'next/link';
import { Button } from '@/app/_components/ui/button';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useNow } from '@/app/_lib/now';
import type { ChannelRow } from '@/common/alerting/channel';
import { limitText } from '@/common/alerting/engine/hourly-limit';
import { formatAge, formatExact, formatPlural } from '@/common/base/format';
import type { ChannelAction } from './channel-list';

interface ChannelTableProps {
  readonly channels: readonly ChannelRow[];
  readonly mayChange: boolean;
  readonly onAction: (channel: ChannelRow, action: ChannelAction) => void;
}

const ACTIONS = [
  { action: 'look', word: 'Messages' },
  { action: 'edit', word: 'Edit or test' },
  { action: 'remove', word: 'Remove' },
] as const;

/** Channels with destination and delivery status. */
export function ChannelTable({ channels, mayChange, onAction }: ChannelTableProps) {
  return (
    <Table caption="Channels" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <TableHead columns={['Channel', 'Delivery', 'Minimum severity', 'Routes']} action="Actions" />
      <tbody>
        {channels.map((channel) => (
          <tr key={channel.id} className="align-top">
            <RowTh className="align-top">
              <span className="block font-medium [overflow-wrap:anywhere]">{channel.name}</span>
              <span className="block text-small text-ink-3 [overflow-wrap:anywhere]">
                {channel.target || 'settings cannot be decrypted; enter them again'}
              </span>
            </RowTh>
            <Td label="Delivery" className="align-top">
              <Delivery channel={channel} />
            </Td>
            <Td label="Minimum severity" className="align-top text-ink-2">
              {MIN_SEVERITY_LABELS[channel.terms.severity]}
              {!channel.terms.tellsRecovery && ', no resolved notifications'}
            </Td>
            <Td label="Routes" className="align-top text-ink-2">
              {channel.routes.length === 0 && !channel.isDefault ? (
                <>
                  none: add a{' '}
                  <Link href="/alerts/routing" className="text-accent hover:underline">
                    route
                  </Link>{' '}
                  to receive alerts
                </>
              ) : (
                channel.routes.join(', ') || 'all alerts, until a route exists'
              )}
            </Td>
            <Td className="align-top sm:text-right sm:[&_button]:-my-1.5">
              <span className="inline-flex gap-1">
                {ACTIONS.filter(({ action }) => mayChange || action === 'look').map(
                  ({ action, word }) => (
                    <Button
                      key={action}
                      variant="quiet"
                      aria-label={`${word} ${channel.name}`}
                      onClick={() => onAction(channel, action)}
                    >
                      {word}
                    </Button>
                  ),
                )}
              </span>
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

const MIN_SEVERITY_LABELS = {
  unknown: 'all severities',
  warning: 'warning and above',
  critical: 'critical only',
} as const;

/** `, 2 alerts waiting, 1 alert withheld` */
function backlogText({ waitingAlerts, withheld }: ChannelRow): string {
  const waiting = waitingAlerts === 0 ? '' : `, ${formatPlural(waitingAlerts, 'alert')} waiting`;
  return withheld ? `${waiting}, ${formatPlural(withheld.alerts, 'alert')} withheld` : waiting;
}

function Delivery({ channel }: { readonly channel: ChannelRow }) {
  const { isOn, trouble, withheld, deliveredMs } = channel;
  const age = useNow((nowMs) => (trouble === null ? '' : formatAge(nowMs - trouble.sinceMs)));
  const wait = backlogText(channel);
  if (!isOn) return <Status kind="revoked" word={`Disabled${wait}`} />;
  if (trouble !== null) {
    return (
      <span className="max-sm:text-right">
        <Status kind="critical" word={`Failing for ${age}${wait}`} />
        <span className="block text-small text-ink-3 [overflow-wrap:anywhere]">
          {trouble.reason}
        </span>
      </span>
    );
  }
  if (withheld !== null) {
    return (
      <span className="max-sm:text-right">
        <Status kind="warning" word={`Sending digests${wait}`} />
        <span className="block text-small text-ink-3">
          {limitText(channel.terms.hourlyMax)}; next digest at{' '}
          {formatExact(withheld.untilMs, 'UTC')}
        </span>
      </span>
    );
  }
  if (deliveredMs === null) return <Status kind="pending" word={`Nothing sent yet${wait}`} />;
  return (
    <span className="max-sm:text-right">
      <Status kind="ok" word={`Healthy${wait}`} />
      <span className="block text-small text-ink-3">
        last message <RelativeTime atMs={deliveredMs} />
      </span>
    </span>
  );
}
