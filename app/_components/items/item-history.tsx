'use client';
import { useQuery } from '@tanstack/react-query';
import { Dialog } from '@/app/_components/ui/dialog';
import { useTRPC } from '@/app/_lib/trpc';
import { HistoryEntry } from '@/app/(dashboard)/checks/[check]/_components/check-history';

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
          {data.map((row) => (
            <HistoryEntry key={row.id} row={row} isOfOne />
          ))}
          {data.length === EVENTS_MAX && (
            <li className="px-4 py-1.5 text-ink-3">Showing the latest {EVENTS_MAX} events.</li>
          )}
        </ol>
      )}
    </Dialog>
  );
}
