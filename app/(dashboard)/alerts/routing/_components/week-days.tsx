'use client';
import { StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import type { ScheduleSpan } from '@/common/alerting/engine/notification-schedule';
import type { RouteWeek } from '@/common/alerting/route-view';
import { dayText, hoursOf, isGap, recipientLines } from './prepare-week';

/** A column for each day on wide screens, and a list on narrow ones. */
export function WeekDays({ week: { days, timeZone } }: { readonly week: RouteWeek }) {
  const nowMs = useNow((atMs) => Math.floor(atMs / 60_000) * 60_000);
  return (
    <ol aria-label="Days" className="grid gap-3 xl:grid-cols-7 xl:gap-2">
      {days.map((day) => (
        <li key={day.startMs} className="flex min-w-0 flex-col gap-1">
          <h3 className="font-medium">
            {dayText(day.startMs, timeZone)}
            {day.startMs <= nowMs && nowMs < day.endMs && (
              <span className="font-normal text-ink-3"> today</span>
            )}
          </h3>
          <ol className="flex flex-1 flex-col gap-1">
            {day.spans.map((span) => (
              <Span
                key={span.startMs}
                span={span}
                hours={hoursOf(span, day, timeZone)}
                isNow={span.startMs <= nowMs && nowMs < span.endMs}
              />
            ))}
          </ol>
        </li>
      ))}
    </ol>
  );
}

interface SpanProps {
  readonly span: ScheduleSpan;
  readonly hours: string;
  readonly isNow: boolean;
}

function Span({ span, hours, isNow }: SpanProps) {
  return (
    <li
      aria-current={isNow ? 'time' : undefined}
      className={cx(
        'flex grow gap-x-3 rounded-md border px-2 py-1.5 xl:flex-col',
        isGap(span) ? 'bg-critical-tint' : 'bg-canvas',
        isNow ? 'border-accent' : 'border-line',
      )}
    >
      <p className="shrink-0 text-small text-ink-2 tabular-nums max-xl:w-22 max-xl:pt-0.5">
        {hours}
        {isNow && <span className="font-medium text-accent"> now</span>}
      </p>
      <div className="min-w-0 [overflow-wrap:anywhere]">
        {isGap(span) && (
          <p className="flex items-center gap-1.5 font-medium text-critical">
            <StatusIcon kind="critical" />
            Nobody
          </p>
        )}
        {recipientLines(span).map(({ delay, names }) => (
          <p key={delay} className={delay === '' ? 'font-medium' : 'text-small text-ink-2'}>
            {delay}
            {names}
          </p>
        ))}
        {span.notes.map((note) => (
          <p key={note} className="text-small text-ink-2">
            {note}
          </p>
        ))}
        {span.routes.length > 0 && (
          <p className="text-small text-ink-3">via {span.routes.join(', ')}</p>
        )}
      </div>
    </li>
  );
}
