'use client';
import { useSyncExternalStore } from 'react';
import { formatExact } from '@/common/base/format';
import { momentText, spanText } from './span-text';

interface LocalTimeProps {
  readonly atMs: number;
  /** End time, for a range. */
  readonly untilMs?: number;
  /** Overrides the browser's time zone. */
  readonly timeZone?: string | undefined;
}

/** A time or range in the browser's time zone, which the server does not know. */
export function LocalTime({ atMs, untilMs, timeZone: own }: LocalTimeProps) {
  const write = (timeZone?: string) =>
    untilMs === undefined ? momentText(atMs, timeZone) : spanText(atMs, untilMs, timeZone);
  const text = useSyncExternalStore(
    () => () => undefined,
    () => write(own),
    () => write(own ?? 'UTC'),
  );
  return (
    <time
      dateTime={new Date(atMs).toISOString()}
      title={formatExact(atMs)}
      suppressHydrationWarning
    >
      {text}
    </time>
  );
}
