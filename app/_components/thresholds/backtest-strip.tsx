import type { PastAlerts } from '@/common/alerting/incident';

const LOOKS = {
  critical: { className: 'fill-critical', y: 2, height: 20 },
  warning: { className: 'fill-warning-bar', y: 8, height: 14 },
  unknown: { className: 'fill-unknown', y: 14, height: 8 },
} as const;

/** Problems over time; height indicates severity. */
export function BacktestStrip({ ticks }: Pick<PastAlerts, 'ticks'>) {
  const marks = ticks.flatMap((severity, at) => (severity === null ? [] : [{ severity, at }]));
  return (
    <svg
      aria-hidden
      viewBox={`0 0 ${ticks.length} 24`}
      preserveAspectRatio="none"
      className="h-6 w-full rounded-sm bg-canvas"
    >
      {marks.map(({ severity, at }) => (
        <rect key={at} x={at} width={1} {...LOOKS[severity]} />
      ))}
    </svg>
  );
}
