'use client';
import { useQuery } from '@tanstack/react-query';
import { CheckStatus } from '@/app/_components/ui/check-status';
import { Dialog } from '@/app/_components/ui/dialog';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useTRPC } from '@/app/_lib/trpc';

const EVENTS_MAX = 200;

interface ItemHistoryProps {
  readonly nodeId: string;
  readonly check: string;
  readonly item: string;
  readonly onClose: () => void;
}

export function ItemHistory({ onClose, ...subject }: ItemHistoryProps) {
  const { data, error } = useQuery(
    useTRPC().checks.history.queryOptions({ ...subject, limit: EVENTS_MAX }, { gcTime: 0 }),
  );
  return (
    <Dialog title={`History of ${subject.item}`} onClose={onClose} className="sm:max-w-3xl">
      {data === undefined || data.length === 0 ? (
        <p className="p-4 text-ink-2">
          {error?.message ?? (data ? 'No state changes in the last 90 days' : 'Loading…')}
        </p>
      ) : (
        <ol className="overflow-y-auto py-1.5">
          {data.map(({ id, kind, to, output, atMs }) => (
            <li key={id} className="flex flex-wrap items-start gap-x-3 px-4 py-1.5">
              {kind === 'state' && to !== null && <CheckStatus state={to} />}
              {kind !== 'state' &&
                `${kind === 'flapping-started' ? 'Started' : 'Stopped'} flapping`}
              <p className="min-w-0 flex-1 basis-48 text-ink-2 [overflow-wrap:anywhere]">
                {output}
              </p>
              <RelativeTime atMs={atMs} className="text-small leading-5 text-ink-3" />
            </li>
          ))}
          {data.length === EVENTS_MAX && (
            <li className="px-4 py-1.5 text-ink-3">Showing the latest {EVENTS_MAX} events.</li>
          )}
        </ol>
      )}
    </Dialog>
  );
}
