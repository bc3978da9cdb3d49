'use client';
import { type ReactElement, useState } from 'react';
import { ProblemLine } from '@/app/_components/problem-line';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { StatusIcon } from '@/app/_components/ui/status';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import { formatCount } from '@/common/base/format';
import { lookOf } from '@/common/base/health';
import type { Attention, Overview } from '@/common/fleet/node';
import { lineOf, noProblemsText, withoutRepeats } from './prepare-attention';

const SHOWN_AT_FIRST = 8;

/** The problems that need attention, worst first. Handled ones are folded below them. */
export function NeedsAttention({ attention, handled, counts }: Overview): ReactElement {
  const lost = useConnectionLost();
  return (
    <Card flush title="Needs attention">
      {lost && (
        <p className="flex items-start gap-2 px-4 py-3 text-warning">
          <StatusIcon kind="warning" className="mt-0.5" />
          Connection to the server lost. The current node status is unknown.
        </p>
      )}
      {!lost && attention.length === 0 && (
        <p className="flex items-start gap-2 px-4 py-3 text-ink-2">
          {handled.length === 0 && <StatusIcon kind="ok" className="mt-0.5" />}
          {handled.length === 0
            ? noProblemsText(counts)
            : 'Every problem is acknowledged or suppressed.'}
        </p>
      )}
      <AttentionList label="Problems" items={attention} />
      {handled.length > 0 && (
        <Disclosure
          summary={`${formatCount(handled.length)} acknowledged or suppressed`}
          className="border-t border-line [&>summary]:px-4 [&>summary]:py-2 [&>summary]:font-normal [&>summary]:text-ink-2"
        >
          <AttentionList label="Acknowledged or suppressed" items={handled} />
        </Disclosure>
      )}
    </Card>
  );
}

interface AttentionListProps {
  readonly label: string;
  readonly items: readonly Attention[];
  readonly shownAtFirst?: number;
}

export function AttentionList({
  label,
  items: all,
  shownAtFirst = SHOWN_AT_FIRST,
}: AttentionListProps): ReactElement | null {
  const [showsAll, setShowsAll] = useState(false);
  const items = withoutRepeats(all);
  const shown = showsAll ? items : items.slice(0, shownAtFirst);
  if (items.length === 0) return null;
  return (
    <>
      <ol aria-label={label} className="divide-y divide-line">
        {shown.map((item) => (
          <ProblemLine
            key={`${item.path} ${item.kind} ${item.title} ${item.text}`}
            {...lineOf(item)}
            look={lookOf(item)}
            sinceMs={item.sinceMs}
            alert={item.alert}
          />
        ))}
      </ol>
      {shown.length < items.length && (
        <div className="border-t border-line p-1">
          <Button variant="quiet" onClick={() => setShowsAll(true)}>
            Show {formatCount(items.length - shown.length)} more
          </Button>
        </div>
      )}
    </>
  );
}
