'use client';
import { useNow } from '@/app/_lib/now';
import type { DeliveryRow, DeliveryState } from '@/common/alerting/incident';
import { formatAge } from '@/common/base/format';
import { RelativeTime } from './ui/relative-time';
import { StatusIcon, type StatusKind } from './ui/status';

interface DeliveryShown {
  readonly kind: StatusKind;
  readonly word: string;
  /** The text between the channel and the message kind. */
  readonly verb: string;
}

const SHOWN: Readonly<Record<DeliveryState, DeliveryShown>> = {
  waiting: { kind: 'warning', word: 'queued', verb: 'has not yet received' },
  delivered: { kind: 'ok', word: 'delivered', verb: 'received' },
  refused: { kind: 'critical', word: 'rejected', verb: 'did not receive' },
  expired: { kind: 'critical', word: 'expired after a week', verb: 'did not receive' },
  merged: { kind: 'pending', word: 'merged into a later message', verb: 'was due to receive' },
};

const KINDS: Readonly<Record<DeliveryRow['kind'], string>> = {
  problem: 'the alert',
  update: 'an update',
  reminder: 'a reminder',
  escalation: 'an escalation (unacknowledged)',
  closed: 'the closing notification',
  recovery: 'the resolved notification',
  test: 'a test',
};

interface DeliveryLineProps {
  readonly delivery: DeliveryRow;
  /** In a single channel's list, shows what was sent instead of the channel. */
  readonly isOfChannel?: boolean;
}

/** A delivery with its recipient, reason and response. */
export function DeliveryLine({ delivery, isOfChannel = false }: DeliveryLineProps) {
  const { state, channelName, kind, title, createdMs, attempts, atMs, response } = delivery;
  const { kind: status, word, verb } = SHOWN[state];
  const again = useNow((nowMs) => {
    if (state !== 'waiting') return '';
    return atMs <= nowMs ? ', retrying now' : `, retrying in ${formatAge(atMs - nowMs)}`;
  });
  const isPlain = state === 'delivered' && attempts === 1;
  return (
    <li className="flex items-start gap-2.5 px-4 py-1.5">
      <StatusIcon kind={status} label={word} className="mt-0.5" />
      <div className="min-w-0 flex-1 [overflow-wrap:anywhere]">
        <p>
          {isOfChannel ? (
            title
          ) : (
            <>
              <span className="font-medium">{channelName}</span>{' '}
              <span className="text-ink-2">
                {verb} {KINDS[kind]}
              </span>
            </>
          )}
        </p>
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
