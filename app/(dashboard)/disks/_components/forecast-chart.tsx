import type { ReactElement } from 'react';
import type { ForecastLines } from '@/common/metrics/disk-forecast-lines';

/** Usage so far, and its projection to the top edge, where the disk is full. */
export function ForecastChart({ history, forecast, nowX }: ForecastLines): ReactElement {
  return (
    <svg
      role="img"
      aria-label="Usage and forecast"
      viewBox="0 0 100 100"
      preserveAspectRatio="none"
      className="my-1.5 h-10 w-full min-w-40 overflow-visible fill-none stroke-chart-1 stroke-[1.5] *:[vector-effect:non-scaling-stroke]"
    >
      <path d={`M0 0H100M0 100H100M${nowX} 0V100`} className="stroke-line stroke-1" />
      <path d={history} strokeLinecap="round" strokeLinejoin="round" />
      <path d={forecast} strokeDasharray="4 4" />
    </svg>
  );
}
