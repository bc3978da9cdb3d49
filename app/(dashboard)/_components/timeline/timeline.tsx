'use client';
import { History } from 'lucide-react';
import Link from 'next/link';
import type { ReactNode } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useCopyCall } from '@/app/_lib/copy-calls';
import type { TimelineEntry, TimelineFilter } from '@/common/fleet/timeline';
import { EventIcon } from '../event-icon';
import { useTimeline } from './use-timeline';

interface TimelineProps {
  readonly of: TimelineFilter;
  readonly first: readonly TimelineEntry[];
  readonly pageSize: number;
  /** Prefixes each entry with its node name, for multi-node timelines. */
  readonly isOfMany?: boolean;
  /** Empty-state content. */
  readonly empty: ReactNode;
  readonly actions?: ReactNode;
}

/** Live event timeline, newest first. */
export function Timeline({ of, first, pageSize, isOfMany = false, empty, actions }: TimelineProps) {
  const { entries, older } = useTimeline(of, first, pageSize);
  useCopyCall({
    title: of.nodeId === undefined ? 'Events' : 'Node events',
    path: 'timeline.list',
    type: 'query',
    input: { ...of, limit: pageSize },
  });
  return (
    <Card flush title="Timeline" note="newest first" actions={actions}>
      {entries.length === 0 ? (
        <EmptyState icon={History} title="No events yet">
          {empty}
        </EmptyState>
      ) : (
        <ol className="py-1.5">
          {entries.map((entry) => (
            <Entry
              key={entry.id}
              entry={entry}
              isNew={!older.known.has(entry.id)}
              isNamed={isOfMany}
              tab={of.about === 'cluster' ? '/cluster' : ''}
            />
          ))}
        </ol>
      )}
      {older.error !== undefined && (
        <ErrorCard title="Failed to load older entries">{older.error.message}</ErrorCard>
      )}
      {older.more && (
        <div className="border-t border-line p-3">
          <Button variant="quiet" busy={older.loading} onClick={older.load}>
            Load older
          </Button>
        </div>
      )}
    </Card>
  );
}

interface EntryProps {
  readonly entry: TimelineEntry;
  readonly isNew: boolean;
  readonly isNamed: boolean;
  /** The tab that node names link to. */
  readonly tab: string;
}

function Entry({ entry, isNew, isNamed, tab }: EntryProps) {
  return (
    <li className={`flex items-start gap-2.5 px-4 py-1.5 ${isNew ? 'animate-pulse-once' : ''}`}>
      <EventIcon kind={entry.kind} />
      <p className="min-w-0 flex-1 [overflow-wrap:anywhere]">
        {isNamed && entry.nodeId !== null && (
          <>
            <Link
              href={`/nodes/${entry.nodeId}${tab}`}
              prefetch={false}
              className="font-medium hover:underline"
            >
              {entry.nodeName ?? 'a node'}
            </Link>{' '}
          </>
        )}
        {entry.text}
        {entry.actor !== 'agent' && entry.actor !== 'server' && (
          <span className="text-ink-3"> · by {entry.actor}</span>
        )}
      </p>
      <RelativeTime atMs={entry.atMs} className="shrink-0 text-small leading-5 text-ink-3" />
    </li>
  );
}
