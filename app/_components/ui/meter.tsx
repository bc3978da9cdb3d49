import { cx } from '@/app/_lib/cx';

const FILLS = { ok: 'fill-meter', warning: 'fill-warning-bar', critical: 'fill-critical' } as const;

interface MeterProps {
  /** 0 to 100. Null means unknown and draws an empty track. */
  readonly percent: number | null;
  /** Set beyond a threshold. */
  readonly state?: 'warning' | 'critical' | undefined;
  readonly className?: string;
}

/** Decorative usage bar. The adjacent number is the accessible value. */
export function Meter({ percent, state, className }: MeterProps) {
  const filled = percent === null ? 0 : Math.min(100, Math.max(0, percent));
  return (
    <svg
      aria-hidden="true"
      className={cx('block h-1.5 w-full overflow-hidden rounded-full', className)}
    >
      <rect width="100%" height="100%" className="fill-meter-track" />
      <rect
        width={`${filled.toFixed(1)}%`}
        height="100%"
        rx="3"
        className={cx(FILLS[state ?? 'ok'], 'transition-[width] duration-300')}
      />
    </svg>
  );
}
