'use client';
import { ChartLine, Ellipsis, Table2 } from 'lucide-react';
import { memo, type RefObject, useId, useMemo, useState } from 'react';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { saveFile } from '@/app/_lib/save-file';
import { formatExact, formatPlural } from '@/common/base/format';
import { eventLine } from '@/common/fleet/event-author';
import type { CollectorView } from '@/common/fleet/node';
import type { TimelineEntry } from '@/common/fleet/timeline';
import type { Range } from '@/common/metrics/range';
import { IconButton } from '../ui/button';
import { Menu, MenuItem } from '../ui/menu';
import { WarningList } from '../ui/warning-list';
import { ChartBody } from './chart-body';
import type { ChartDisplay } from './chart-series';
import { CreateAlert } from './create-alert';
import { chartCsv, chartFileName, chartJson } from './prepare-file';
import { bucketAt, bucketsIn, type LegendRow, legendRows, summaryOf } from './prepare-legend';
import { type ChangeMark, changeMarks, markAt } from './prepare-ribbon';
import { shownSpan } from './range-request';
import type { TimeRange, TimeSpan } from './time-range';
import { useQueuedRender } from './use-queued-render';

interface ChartMenuProps {
  readonly spec: ChartDisplay;
  readonly range: Range;
  readonly rows: readonly LegendRow[];
  readonly span: TimeSpan;
}

/** Chart menu for exporting data. */
const ChartMenu = memo(function ChartMenu({ spec, range, rows, span }: ChartMenuProps) {
  const { title, unit } = spec;
  const series = rows.map((row) => row.series);
  const shown = { title, unit, range, series, buckets: bucketsIn(range, span) };
  return (
    <Menu
      label={`Actions for ${title}`}
      button={<Ellipsis aria-hidden className="size-4" strokeWidth={1.75} />}
      buttonClassName="touch-target inline-flex size-8 items-center justify-center rounded-md text-ink-2 transition-colors hover:bg-hover hover:text-ink"
    >
      <MenuItem onSelect={() => saveFile(chartFileName(title, 'csv'), chartCsv(shown), 'text/csv')}>
        Save as CSV
      </MenuItem>
      <MenuItem
        onSelect={() =>
          saveFile(chartFileName(title, 'json'), chartJson(shown), 'application/json')
        }
      >
        Save as JSON
      </MenuItem>
    </Menu>
  );
});

interface ChangeTipProps {
  readonly mark: ChangeMark | undefined;
  /** The side opposite the pointer. */
  readonly side: 'left' | 'right';
}

const SHOWN = 4;

/** Tooltip for the hovered change marker. The page also lists all changes as text. */
function ChangeTip({ mark, side }: ChangeTipProps) {
  if (mark === undefined) return null;
  const { atMs, changes } = mark;
  const more = changes.length - SHOWN;
  return (
    <div
      aria-hidden
      className={cx(
        'pointer-events-none absolute top-4 z-10 hidden max-w-[70%] rounded-md bg-raised px-2.5 py-1.5 text-small shadow-raised group-hover/chart:block',
        side === 'left' ? 'left-16' : 'right-4',
      )}
    >
      <p className="text-ink-3">{formatExact(atMs)}</p>
      {changes.slice(0, SHOWN).map((change) => (
        <p key={change.id} className="line-clamp-2 [overflow-wrap:anywhere]">
          {eventLine(change)}
        </p>
      ))}
      {more > 0 && <p className="text-ink-3">and {formatPlural(more, 'more change')}</p>}
    </div>
  );
}

/** Marker merge distance and hover radius, as a fraction of the chart width. */
const MARKS_APART = 1 / 60;

interface ChartFigureProps {
  /** Set if the chart shows one node. */
  readonly nodeId?: string;
  readonly frame: RefObject<HTMLElement | null>;
  readonly spec: ChartDisplay;
  /** Undefined while loading. */
  readonly range: Range | undefined;
  /** Whether gaps were filled from the node's local history. */
  readonly isFromNode?: boolean;
  readonly error: Error | undefined;
  readonly retry: () => void;
  /** Sample interval. */
  readonly intervalMs: number;
  readonly collector?: CollectorView | undefined;
  readonly changes: readonly TimelineEntry[];
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
}

/** A chart with caption, plot, legend, table view and export. */
export function ChartFigure({ range, ...rest }: ChartFigureProps) {
  const { time, frame } = rest;
  const span = useShownSpan(time);
  const latest = useMemo(() => ({ range, span }), [range, span]);
  return <Figure {...rest} {...useQueuedRender(latest, frame, hasNoRange)} />;
}

function hasNoRange({ range }: Pick<ChartFigureProps, 'range'>): boolean {
  return range === undefined;
}

interface FigureProps extends ChartFigureProps {
  readonly span: TimeSpan;
}

const Figure = memo(function Figure(props: FigureProps) {
  const { frame, nodeId, spec, range, span, isFromNode = false, changes, time, ...rest } = props;
  const [cursorMs, setCursorMs] = useState<number>();
  const [asTable, setAsTable] = useState(false);
  const id = useId();
  const { title, unit } = spec;
  const rows = useMemo(
    () => (range === undefined ? [] : legendRows(spec.prepare(range), range, span)),
    [range, spec, span],
  );
  const summary = useMemo(() => summaryOf(title, unit, rows), [title, unit, rows]);
  const apartMs = (span.toMs - span.fromMs) * MARKS_APART;
  const marks = useMemo(() => changeMarks(changes, apartMs), [changes, apartMs]);
  const cursor = range === undefined ? undefined : bucketAt(range, cursorMs);
  const isEmpty = rows.every(({ statistics }) => statistics.last === null);

  return (
    <figure
      ref={frame}
      aria-labelledby={id}
      className="group/chart relative flex min-w-0 flex-col rounded-lg border border-line bg-surface [contain-intrinsic-size:auto_360px] [content-visibility:auto]"
    >
      <figcaption className="flex h-10 items-center gap-2 pr-1.5 pl-4">
        <h2 id={id} className="truncate font-medium">
          {title}
        </h2>
        <ChartMoment range={range} cursor={cursor} isFromNode={isFromNode} />
        <span className="ml-auto flex shrink-0">
          {!spec.hidesCreateAlert && (
            <CreateAlert
              nodeId={nodeId}
              title={title}
              preferred={spec.alertMetric}
              series={range?.series ?? []}
            />
          )}
          <IconButton
            label={asTable ? `Show ${title} as a chart` : `Show ${title} as a table`}
            icon={asTable ? ChartLine : Table2}
            onClick={() => setAsTable(!asTable)}
            disabled={isEmpty}
            className="disabled:opacity-40"
          />
          {range !== undefined && !isEmpty && (
            <ChartMenu spec={spec} range={range} rows={rows} span={span} />
          )}
        </span>
        {range !== undefined && <p className="sr-only">{summary}</p>}
      </figcaption>
      <div className="relative">
        {!asTable && (
          <ChangeTip
            mark={markAt(marks, cursorMs, apartMs)}
            side={(cursorMs ?? 0) > (span.fromMs + span.toMs) / 2 ? 'left' : 'right'}
          />
        )}
        <ChartBody
          {...rest}
          spec={spec}
          range={range}
          rows={rows}
          span={span}
          cursor={cursor}
          asTable={asTable}
          time={time}
          marks={marks}
          onCursor={setCursorMs}
        />
      </div>
      <div className="px-4 pb-3 text-small empty:hidden">
        <WarningList warnings={spec.warnings ?? []} />
      </div>
    </figure>
  );
});

/** The visible range follows the clock unless the page is paused. */
function useShownSpan(time: TimeRange): TimeSpan {
  const toMs = useNow((nowMs) => shownSpan(time, nowMs).toMs);
  return useMemo(
    () => (time.kind === 'fixed' ? time : { fromMs: toMs - time.durationMs, toMs }),
    [time, toMs],
  );
}

interface ChartMomentProps {
  readonly range: Range | undefined;
  readonly cursor: number | undefined;
  readonly isFromNode: boolean;
}

/** The time under the cursor, or the bucket width. */
function ChartMoment({ range, cursor, isFromNode }: ChartMomentProps) {
  if (range === undefined) return null;
  const { firstMs, stepMs } = range;
  const text =
    cursor === undefined
      ? `${step(stepMs)} resolution${isFromNode ? ', gaps filled by the node' : ''}`
      : formatExact(firstMs + cursor * stepMs);
  return <span className="min-w-0 truncate text-small text-ink-3">{text}</span>;
}

function step(stepMs: number): string {
  if (stepMs % 3_600_000 === 0) return `${stepMs / 3_600_000} h`;
  return stepMs % 60_000 === 0 ? `${stepMs / 60_000} min` : `${stepMs / 1_000} s`;
}
