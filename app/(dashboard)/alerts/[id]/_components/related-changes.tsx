import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { formatAge, formatExact } from '@/common/base/format';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { EventIcon } from '../../../_components/event-icon';

interface RelatedChangesProps {
  readonly entries: readonly TimelineEntry[];
  readonly openedMs: number;
}

/** Changes around the incident's start, which often include the cause. */
export function RelatedChanges({ entries, openedMs }: RelatedChangesProps) {
  return (
    <Card flush title="Related changes" note="±30 min">
      {entries.length === 0 ? (
        <p className="px-4 py-3 text-ink-2">No changes or restarts were recorded.</p>
      ) : (
        <ol className="py-1.5">
          {entries.toReversed().map((entry) => (
            <li key={entry.id} className="flex items-start gap-2.5 px-4 py-1.5">
              <EventIcon kind={entry.kind} />
              <p className="min-w-0 flex-1 [overflow-wrap:anywhere]">
                {entry.nodeId !== null && (
                  <>
                    <Link
                      href={`/nodes/${entry.nodeId}/timeline`}
                      prefetch={false}
                      className="font-medium hover:underline"
                    >
                      {entry.nodeName ?? 'a node'}
                    </Link>{' '}
                  </>
                )}
                <span className="text-ink-2">{entry.text}</span>
                {entry.actor !== 'agent' && entry.actor !== 'server' && (
                  <span className="text-ink-3"> · by {entry.actor}</span>
                )}
              </p>
              <time
                dateTime={new Date(entry.atMs).toISOString()}
                title={formatExact(entry.atMs)}
                suppressHydrationWarning
                className="shrink-0 text-small leading-5 text-ink-3"
              >
                {distanceText(entry.atMs - openedMs)}
              </time>
            </li>
          ))}
        </ol>
      )}
    </Card>
  );
}

/** Offset from the incident's start: `4 min before`, `12 s after`, `at once`. */
function distanceText(distanceMs: number): string {
  if (Math.abs(distanceMs) < 1_000) return 'at the same time';
  return `${formatAge(Math.abs(distanceMs))} ${distanceMs < 0 ? 'before' : 'after'}`;
}
