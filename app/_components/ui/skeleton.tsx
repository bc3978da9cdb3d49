import { cx } from '@/app/_lib/cx';

/** Loading placeholder. Use only when no previous data is available. */
export function Skeleton({ className }: { className?: string }) {
  return <div aria-hidden className={cx('animate-breathe rounded-md bg-meter-track', className)} />;
}
