import { EmptyState } from '@/app/_components/ui/empty-state';
import type { CollectorView } from '@/common/fleet/node';

/** Explains why a tab's collector has no current data. */
export function CollectorNotice({
  title,
  collector,
}: {
  title: string;
  collector: CollectorView | undefined;
}) {
  if (collector?.state === 'ok') return null;
  return (
    <div className="rounded-lg border border-line bg-surface [overflow-wrap:anywhere]">
      <EmptyState title={title}>
        {collector?.reason || 'The node has not reported this yet.'} {collector?.fix}
      </EmptyState>
    </div>
  );
}
