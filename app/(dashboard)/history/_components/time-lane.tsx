'use client';
import { useQueryStates } from 'nuqs';
import type { MouseEvent, ReactElement } from 'react';
import { ExactTime } from '@/app/_components/ui/exact-time';
import {
  type HistoryLane,
  LANE_ROWS,
  LANE_STEPS,
  type LaneRow,
} from '@/common/admin/history-entry';
import { formatPlural } from '@/common/base/format';
import { historyParams } from './history-params';

const ROWS: Readonly<Record<LaneRow, { readonly label: string; readonly fill: string }>> = {
  alerts: { label: 'Alerts', fill: 'fill-critical' },
  deployments: { label: 'Deployments', fill: 'fill-accent' },
  hosts: { label: 'Host changes', fill: 'fill-warning-bar' },
  other: { label: 'Other', fill: 'fill-ink-3' },
};

/** When the events happened. A click narrows the period, which the time filter also does. */
export function TimeLane({
  lane: { fromMs, toMs, cells },
}: {
  readonly lane: HistoryLane;
}): ReactElement {
  const [, change] = useQueryStates(historyParams, { history: 'push', shallow: false });
  const stepMs = (toMs - fromMs) / LANE_STEPS;

  function narrow({ clientX, currentTarget }: MouseEvent): void {
    const { left, width } = currentTarget.getBoundingClientRect();
    const startMs = fromMs + Math.floor(((clientX - left) / width) * LANE_STEPS) * stepMs;
    void change({ from: Math.floor(startMs - stepMs), to: Math.ceil(startMs + 2 * stepMs) });
  }

  return (
    <figure
      aria-label="Events over time"
      className="grid grid-cols-[auto_minmax(0,1fr)] items-center gap-x-3 gap-y-1 border-b border-line px-4 py-3 text-small text-ink-3"
    >
      {LANE_ROWS.map((row) => {
        const own = cells.filter((cell) => cell.row === row);
        const total = own.reduce((sum, { count }) => sum + count, 0);
        const highest = Math.max(...own.map(({ count }) => count));
        return (
          total > 0 && (
            <div key={row} className="contents">
              {ROWS[row].label}
              {/* biome-ignore lint/a11y/useKeyWithClickEvents: the time filter does the same */}
              <svg
                role="img"
                aria-label={formatPlural(total, 'event')}
                viewBox={`0 0 ${LANE_STEPS} 1`}
                preserveAspectRatio="none"
                className="h-5 w-full cursor-zoom-in rounded-sm bg-canvas"
                onClick={narrow}
              >
                {own.map(({ step, count }) => {
                  const height = 0.4 + (0.6 * count) / highest;
                  return (
                    <rect
                      key={step}
                      x={step + 0.1}
                      y={1 - height}
                      width={0.8}
                      height={height}
                      className={ROWS[row].fill}
                    >
                      <title>{formatPlural(count, 'event')}</title>
                    </rect>
                  );
                })}
              </svg>
            </div>
          )
        );
      })}
      <figcaption className="col-span-2 flex flex-wrap justify-between gap-x-4 sm:col-span-1 sm:col-start-2">
        <ExactTime atMs={fromMs} />
        <ExactTime atMs={toMs} />
      </figcaption>
    </figure>
  );
}
