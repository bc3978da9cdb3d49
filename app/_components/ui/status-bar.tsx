import type { ReactElement } from 'react';
import { formatCount } from '@/common/base/format';
import { STATUS_TEXT, Status, type StatusKind } from './status';

interface StatusBarProps {
  readonly parts: readonly { kind: StatusKind; word: string; count: number }[];
  /** Without a legend the bar is decorative, so show the same numbers beside it. */
  readonly hasLegend?: boolean;
  readonly className?: string;
}

/** A bar in which each status is as wide as its share. */
export function StatusBar({ parts, hasLegend = false, className }: StatusBarProps): ReactElement {
  const shown = parts.filter(({ count }) => count > 0);
  const sumBefore = (end: number): number =>
    shown.slice(0, end).reduce((sum, { count }) => sum + count, 0);
  const percent = (count: number): string =>
    `${((100 * count) / sumBefore(shown.length)).toFixed(1)}%`;
  return (
    <div className={className}>
      <svg aria-hidden="true" className="block h-2 w-full overflow-hidden rounded-full">
        <rect width="100%" height="100%" className="fill-meter-track" />
        {shown.map(({ kind, word, count }, at) => (
          <rect
            key={word}
            x={percent(sumBefore(at))}
            width={percent(count)}
            height="100%"
            className={`fill-current ${STATUS_TEXT[kind]}`}
          />
        ))}
      </svg>
      {hasLegend && (
        <p className="mt-2 flex flex-wrap gap-x-4 gap-y-1">
          {shown.map(({ kind, word, count }) => (
            <Status key={word} kind={kind} word={`${word}: ${formatCount(count)}`} />
          ))}
        </p>
      )}
    </div>
  );
}
