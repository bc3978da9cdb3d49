'use client';
import { useSyncExternalStore } from 'react';
import { formatExact } from '@/common/base/format';

interface ExactTimeProps {
  readonly atMs: number;
  readonly className?: string;
}

/** Date and time in the browser's time zone; UTC until that is known. */
export function ExactTime({ atMs, className }: ExactTimeProps) {
  const text = useSyncExternalStore(
    neverChanges,
    () => formatExact(atMs),
    () => formatExact(atMs, 'UTC'),
  );
  return (
    <time dateTime={new Date(atMs).toISOString()} className={className}>
      {text}
    </time>
  );
}

function neverChanges() {
  return () => undefined;
}
