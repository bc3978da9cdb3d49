import { EmptyState } from '@/app/_components/ui/empty-state';
import type { CollectorView } from '@/common/fleet/node';

/** Explains why a collector has no current data. */
export function CollectorNotice({
  title,
  collector,
}: {
  title: string;
  collector: CollectorView | undefined;
}) {
  if (collector?.state === 'ok') return null;
  if (collector?.state === 'not-eligible')
    return <p className="text-ink-3 [overflow-wrap:anywhere]">{`${title}: ${collector.reason}`}</p>;
  return (
    <div className="rounded-lg border border-line bg-surface [overflow-wrap:anywhere]">
      <EmptyState title={title}>
        {collector?.reason || 'The node has not reported this yet.'} {collector?.fix}
      </EmptyState>
    </div>
  );
}
