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
}

/** Series names and statistics. Values are as of the node's last report. */
export function ChartLegend({ title, rows, unit, cursor }: ChartLegendProps) {
  return (
    <table className="w-full text-small">
      <caption className="sr-only">{title}, values by series</caption>
      <thead>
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
            <th scope="row" className="h-5 max-w-0 w-full truncate pr-2 text-left font-normal">
              <Swatch colour={series.colour} role={series.role} down={series.down} />
              {series.label}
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
  1: 'bg-chart-1',
  2: 'bg-chart-2',
  3: 'bg-chart-3',
  4: 'bg-chart-4',
  5: 'bg-chart-5',
  6: 'bg-chart-6',
  7: 'bg-chart-7',
  8: 'bg-chart-8',
};

const DASHED = '[mask-image:linear-gradient(90deg,#000_40%,transparent_40%_60%,#000_60%)]';

interface SwatchProps {
  readonly colour: ChartColour;
  readonly role: ChartSeries['role'];
  readonly down: boolean | undefined;
}

/** Matches the line style: thick, dashed or thin. */
function Swatch({ colour, role, down = false }: SwatchProps) {
  return (
    <span
      aria-hidden
      className={cx(
        'mr-2 inline-block w-2.5 align-middle',
        down ? DASHED : 'rounded-full',
        role === undefined ? 'h-[3px]' : 'h-px opacity-80',
        COLOUR_CLASSES[colour],
      )}
    />
  );
}
