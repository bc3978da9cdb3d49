'use client';
import { useNow } from '@/app/_lib/now';
import { formatAge, formatElapsed, formatExact } from '@/common/base/format';

interface RelativeTimeProps {
  readonly atMs: number;
  /** Omits "ago", for columns whose header implies it. */
  readonly short?: boolean;
  readonly className?: string;
}

/** Live relative time. The exact time and zone are in the tooltip and machine-readable. */
export function RelativeTime({ atMs, short = false, className }: RelativeTimeProps) {
  const text = useNow((nowMs) => (short ? formatAge(nowMs - atMs) : formatElapsed(nowMs - atMs)));
  return (
    // The exact time uses the server's time zone until hydration.
    <time
      dateTime={new Date(atMs).toISOString()}
      title={formatExact(atMs)}
      suppressHydrationWarning
      className={className}
    >
      {text}
    </time>
  );
}
