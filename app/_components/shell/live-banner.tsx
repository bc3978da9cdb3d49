'use client';
import { type Connection, useConnection } from '@/app/_lib/live-store';
import { useRunningNow } from '@/app/_lib/now';
import { formatAge } from '@/common/base/format';
import { StatusIcon } from '../ui/status';

/** Brief disconnections are not shown; a socket that never opens is. */
const WARN_AFTER_MS: Readonly<Record<Connection['state'], number>> = {
  idle: Number.POSITIVE_INFINITY,
  connecting: 5_000,
  open: Number.POSITIVE_INFINITY,
  lost: 2_000,
};

/**
 * Shows when live updates stopped and that the page is reconnecting. Displayed ages keep advancing.
 */
export function LiveBanner() {
  const { state, sinceMs } = useConnection();
  const age = useRunningNow((nowMs) =>
    nowMs - sinceMs >= WARN_AFTER_MS[state] ? formatAge(nowMs - sinceMs) : '',
  );
  return (
    // Screen readers announce text only if the status element already exists.
    <div role="status" className="contents">
      {age !== '' && (
        <p className="flex items-center gap-2 border-b border-line bg-warning-tint px-4 py-2 text-warning sm:px-6">
          <StatusIcon kind="warning" />
          <span>
            Live updates lost <span aria-hidden>{age} ago</span>, retrying
          </span>
        </p>
      )}
    </div>
  );
}
