'use client';
import Link from 'next/link';
import { type ReactNode, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status, StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import { formatCount, formatPlural } from '@/common/base/format';
import { labelOf, lookOf } from '@/common/base/health';
import type { Attention, Overview } from '@/common/fleet/node';
import { noProblemsText } from './prepare-attention';

const SHOWN_AT_FIRST = 5;

/** The problems that need attention, and those that are handled. */
export function NeedsAttention({ attention, handled, counts }: Overview): ReactNode {
  const lost = useConnectionLost();
  return (
    <>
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
        {sectionsOf(attention)}
      </Card>
      {handled.length > 0 && (
        <Card flush title="Acknowledged or suppressed">
          {sectionsOf(handled)}
        </Card>
      )}
    </>
  );
}

function sectionsOf(items: readonly Attention[]): ReactNode {
  return [...new Set(items.map(labelOf))].map((label) => (
    <Section key={label} items={items.filter((item) => labelOf(item) === label)} />
  ));
}

function Section({ items }: { items: readonly Attention[] }): ReactNode {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? items : items.slice(0, SHOWN_AT_FIRST);
  return (
    <section className="border-line pb-1.5 not-first:border-t">
      <h3 className="flex items-center gap-2 px-4 pt-2.5 pb-1">
        {items[0] && <Status {...lookOf(items[0])} />}{' '}
        <span className="text-small text-ink-3">{formatCount(items.length)}</span>
      </h3>
      <ul>
        {shown.map((item) => (
          <AttentionLine key={item.path + item.text} item={item} />
        ))}
      </ul>
      {shown.length < items.length && (
        <Button variant="quiet" className="ml-7" onClick={() => setShowsAll(true)}>
          Show {formatCount(items.length - shown.length)} more
        </Button>
      )}
    </section>
  );
}

export function AttentionLine({
  item,
  hasStatus,
}: {
  item: Attention;
  hasStatus?: boolean;
}): ReactNode {
  const { title, text, check, nodes, nodeName, sinceMs } = item;
  const where = nodes === 1 ? nodeName : formatPlural(nodes, 'node');
  const detail = check === null ? (text === title ? '' : text) : `${check} · ${where}`;
  return (
    <li>
      <Link
        href={item.path}
        prefetch={false}
        title={text}
        className={cx(
          'flex min-h-8 flex-wrap items-center gap-x-2 py-1 pr-4 [overflow-wrap:anywhere] transition-colors hover:bg-hover max-md:min-h-11',
          hasStatus ? 'pl-4' : 'pl-9.5',
          item.handling !== null && 'text-ink-3',
        )}
      >
        {hasStatus && <Status {...lookOf(item)} />}
        <span className="line-clamp-2">{title}</span>
        <span className="line-clamp-2 text-small text-ink-3">
          {detail}
          {detail !== '' && sinceMs !== null && ' · '}
          {sinceMs !== null && <RelativeTime atMs={sinceMs} />}
        </span>
      </Link>
    </li>
  );
}
