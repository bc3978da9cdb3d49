'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useState } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useTRPC } from '@/app/_lib/trpc';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { EventIcon } from './event-icon';
import { EventText } from './event-text';
import { OVERVIEW_EVENTS } from './overview-topics';

const SHOWN_MAX = 5;
const LENGTH_MAX = 110;

/** The latest events across the fleet. */
export function LatestEvents({ first }: { first: readonly TimelineEntry[] }) {
  const trpc = useTRPC();
  const [entries, setEntries] = useState<readonly TimelineEntry[]>(first.slice(0, SHOWN_MAX));
  const [lastEventId] = useState(first[0]?.id ?? null);
  const receive = usePausableUpdates<TimelineEntry>(
    ({ id }) => id,
    (arrived) => setEntries((shown) => latest(shown, arrived)),
  );
  useSubscription(
    trpc.timeline.watch.subscriptionOptions(
      { lastEventId, ...OVERVIEW_EVENTS },
      { onData: (event) => receive(event.data) },
    ),
  );
  return (
    <Card
      flush
      title="Latest events"
      className="max-xl:order-2"
      actions={
        <ButtonLink href="/history" prefetch={false} variant="quiet">
          History
        </ButtonLink>
      }
    >
      {entries.length === 0 ? (
        <p className="px-4 py-3 text-ink-2">
          No events yet. Agent connections, alerts and user changes appear here.
        </p>
      ) : (
        <ol>
          {entries.map((entry) => (
            <EventLine key={entry.id} entry={entry} isNew={!first.includes(entry)} />
          ))}
        </ol>
      )}
    </Card>
  );
}

function latest(
  shown: readonly TimelineEntry[],
  arrived: readonly TimelineEntry[],
): readonly TimelineEntry[] {
  const known = new Set(shown.map(({ id }) => id));
  const added = arrived.filter(({ id }) => !known.has(id)).reverse();
  // An existing entry may be sent again with updated text.
  const newer = new Map(arrived.map((entry) => [entry.id, entry]));
  return [...added, ...shown.map((entry) => newer.get(entry.id) ?? entry)].slice(0, SHOWN_MAX);
}

function EventLine({ entry, isNew }: { entry: TimelineEntry; isNew: boolean }) {
  return (
    <li
      className={`flex items-start gap-2.5 px-4 py-1.5 first:pt-3 last:pb-3 ${isNew ? 'animate-pulse-once' : ''}`}
    >
      <EventIcon kind={entry.kind} />
      <p className="min-w-0 flex-1 text-ink-2 [overflow-wrap:anywhere]">
        <EventText event={entry} lengthMax={LENGTH_MAX} />
      </p>
      <RelativeTime atMs={entry.atMs} short className="shrink-0 text-small leading-5 text-ink-3" />
    </li>
  );
}
