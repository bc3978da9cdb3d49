'use client';
import { Activity, Hourglass, VolumeX } from 'lucide-react';
import { useNow } from '@/app/_lib/now';
import type { CheckRow, SoftResult } from '@/common/monitoring/check-view';
import { softText } from './soft-state-text';

/** Flapping, soft state and suppression indicators. */
export function CheckFlags({
  row,
}: {
  readonly row: Pick<CheckRow, 'isFlapping' | 'changePercent' | 'soft' | 'held'>;
}) {
  const { isFlapping, changePercent, soft, held } = row;
  if (!isFlapping && soft === null && held === '') return null;
  return (
    <p className="flex flex-wrap gap-x-3 text-small text-ink-3">
      {isFlapping && (
        <span className="inline-flex items-center gap-1">
          <Activity aria-hidden className="size-3" />
          flapping, {Math.round(changePercent)} % state change
        </span>
      )}
      {soft !== null && <Soft soft={soft} />}
      {held !== '' && (
        <span className="inline-flex items-center gap-1 [overflow-wrap:anywhere]">
          <VolumeX aria-hidden className="size-3 shrink-0" />
          {held}
        </span>
      )}
    </p>
  );
}

/** Updates every second, since most soft states last only minutes. */
function Soft({ soft }: { readonly soft: SoftResult }) {
  const words = useNow((nowMs) => softText(soft, nowMs));
  return (
    <span className="inline-flex items-center gap-1">
      <Hourglass aria-hidden className="size-3" />
      {words}
    </span>
  );
}
