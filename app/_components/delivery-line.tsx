'use client';
import { useNow } from '@/app/_lib/now';
import type { DeliveryRow, DeliveryState } from '@/common/alerting/incident';
import { deliveryText } from '@/common/alerting/notification-text';
import { formatAge } from '@/common/base/format';
import { RelativeTime } from './ui/relative-time';
import { StatusIcon, type StatusKind } from './ui/status';

const SHOWN: Readonly<Record<DeliveryState, { kind: StatusKind; word: string }>> = {
  waiting: { kind: 'warning', word: 'queued' },
  delivered: { kind: 'ok', word: 'delivered' },
  refused: { kind: 'critical', word: 'rejected' },
  expired: { kind: 'critical', word: 'expired after a week' },
  merged: { kind: 'pending', word: 'merged into a later message' },
};

interface DeliveryLineProps {
  readonly delivery: DeliveryRow;
  /** In a single channel's list, shows what was sent instead of the channel. */
  readonly isOfChannel?: boolean;
}

/** A delivery with its recipient, reason and response. */
export function DeliveryLine({ delivery, isOfChannel = false }: DeliveryLineProps) {
  const { state, title, createdMs, attempts, atMs, response } = delivery;
  const { kind: status, word } = SHOWN[state];
  const again = useNow((nowMs) => {
    if (state !== 'waiting') return '';
    return atMs <= nowMs ? ', retrying now' : `, retrying in ${formatAge(atMs - nowMs)}`;
  });
  const isPlain = state === 'delivered' && attempts === 1;
  return (
    <li className="flex items-start gap-2.5 px-4 py-1.5">
      <StatusIcon kind={status} label={word} className="mt-0.5" />
      <div className="min-w-0 flex-1 [overflow-wrap:anywhere]">
        <p>{isOfChannel ? title : deliveryText(delivery)}</p>
        {!isPlain && (
          <p className="text-small text-ink-3">
            {word}
            {attempts > 1 && `, ${attempts} attempts`}
            {again}
            {response !== '' && state !== 'merged' && `: ${response}`}
          </p>
        )}
      </div>
      <RelativeTime atMs={createdMs} className="shrink-0 text-small leading-5 text-ink-3" />
    </li>
  );
}
