import { cx } from '@/app/_lib/cx';
import { formatValue } from '@/common/base/format';
import type { Unit } from '@/common/base/metric';
import type { ChartColour, ChartSeries } from './chart-series';
import type { LegendRow } from './prepare-legend';

interface ChartLegendProps {
  readonly title: string;
  readonly rows: readonly LegendRow[];
  readonly unit: Unit;
  /** The hovered bucket, whose values replace the latest ones. */
  readonly cursor: number | undefined;
  /** The key of the series that is drawn alone. */
  readonly onlyKey: string | undefined;
  readonly onOnly: (key: string | undefined) => void;
}

/**
 * Series names and statistics, as of the node's last report. A long legend scrolls, so that it is
 * never taller than its plot.
 */
export function ChartLegend({ title, rows, unit, cursor, onlyKey, onOnly }: ChartLegendProps) {
  if (rows.length === 0) return null;
  return (
    <div className="relative max-h-39 overflow-y-auto print:max-h-none">
      <table className="w-full text-small">
        <caption className="sr-only">{title}, values by series</caption>
        <thead className="sticky top-0 z-[1] bg-surface">
          <tr className="text-ink-3">
            <th scope="col" className="h-6 text-left font-normal">
              <span className="sr-only">Series</span>
            </th>
            <HeadOf>{cursor === undefined ? 'last' : 'cursor'}</HeadOf>
            <HeadOf>min</HeadOf>
            <HeadOf>mean</HeadOf>
            <HeadOf>max</HeadOf>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ series, statistics: { last, min, mean, max } }) => (
            <tr key={series.key} className="text-ink-2">
              <th scope="row" className="w-full max-w-0 pr-2 text-left font-normal">
                <button
                  type="button"
                  aria-pressed={series.key === onlyKey}
                  title={series.key === onlyKey ? 'Show all series' : `Show only ${series.label}`}
                  onClick={() => onOnly(series.key === onlyKey ? undefined : series.key)}
                  className="flex h-6 w-full items-center gap-2 text-left -outline-offset-2 hover:text-ink aria-pressed:font-medium aria-pressed:text-ink print:flex!"
                >
                  <Swatch series={series} isHidden={(onlyKey ?? series.key) !== series.key} />
                  <span className="truncate">{series.label}</span>
                </button>
              </th>
              <td className="pl-3 text-right whitespace-nowrap text-ink">
                {formatValue(cursor === undefined ? last : series.mean[cursor], unit)}
              </td>
              <NumberOf value={min} unit={unit} />
              <NumberOf value={mean} unit={unit} />
              <NumberOf value={max} unit={unit} />
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function HeadOf({ children }: { children: string }) {
  return (
    <th scope="col" className="pl-3 text-right font-normal">
      {children}
    </th>
  );
}

function NumberOf({ value, unit }: { value: number | null; unit: Unit }) {
  return (
    <td className="pl-3 text-right whitespace-nowrap text-ink-3">{formatValue(value, unit)}</td>
  );
}

const COLOUR_CLASSES: Readonly<Record<ChartColour, string>> = {
  1: 'stroke-chart-1',
  2: 'stroke-chart-2',
  3: 'stroke-chart-3',
  4: 'stroke-chart-4',
  5: 'stroke-chart-5',
  6: 'stroke-chart-6',
  7: 'stroke-chart-7',
  8: 'stroke-chart-8',
  warning: 'stroke-warning',
  critical: 'stroke-critical',
};

/** Matches the line: its colour, dashes and weight. */
function Swatch({ series, isHidden }: { series: ChartSeries; isHidden: boolean }) {
  const { colour, role, down, dash = down ? [4, 2] : undefined } = series;
  return (
    <svg
      aria-hidden
      viewBox="0 0 22 4"
      className={cx('h-1 w-5.5 shrink-0', isHidden && 'opacity-25')}
    >
      <path
        d="M0 2h22"
        strokeWidth={role === undefined ? 3 : 1}
        strokeDasharray={dash?.join(' ')}
        className={COLOUR_CLASSES[colour]}
      />
    </svg>
  );
}
