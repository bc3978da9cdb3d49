'use client';
import { formatExact } from '@/common/base/format';
import { eventLine } from '@/common/fleet/event-author';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { Dialog } from '../ui/dialog';

interface ChangesDialogProps {
  /** Oldest first. */
  readonly changes: readonly TimelineEntry[];
  readonly onClose: () => void;
}

/** Changes in the charted range, newest first. */
export function ChangesDialog({ changes, onClose }: ChangesDialogProps) {
  return (
    <Dialog title="Changes in this period" onClose={onClose} className="sm:max-w-xl">
      <ol className="max-h-[60dvh] overflow-y-auto py-2">
        {[...changes].reverse().map((change) => (
          <li key={change.id} className="flex items-baseline gap-4 px-4 py-1.5">
            <time
              dateTime={new Date(change.atMs).toISOString()}
              className="shrink-0 text-small text-ink-3"
            >
              {formatExact(change.atMs)}
            </time>
            <span className="min-w-0 [overflow-wrap:anywhere]">{eventLine(change)}</span>
          </li>
        ))}
      </ol>
    </Dialog>
  );
}
