import Link from 'next/link';
import type { ReactNode } from 'react';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { formatCount } from '@/common/base/format';

/** Maximum items per cause; a link leads to the rest. */
const SHOWN_MAX = 5;

interface AttentionSectionProps<Item> {
  readonly status: StatusKind;
  readonly title: string;
  /** Link to the full list. */
  readonly href: string;
  readonly items: readonly Item[];
  /** Whether the list is truncated. */
  readonly isCut?: boolean;
  readonly keyOf: (item: Item) => string;
  /** Renders one item. */
  readonly children: (item: Item) => ReactNode;
}

/** Items that need attention for the same cause. Renders nothing if empty. */
export function AttentionSection<Item>(props: AttentionSectionProps<Item>) {
  const { status, title, href, items, isCut = false, keyOf, children } = props;
  if (items.length === 0) return null;
  const more = items.length - SHOWN_MAX;
  const atLeast = isCut ? '+' : '';
  return (
    <section className="border-line not-first:border-t">
      <h3 className="flex items-center gap-2 px-4 pt-2.5 pb-1">
        <StatusIcon kind={status} />
        {title}
        <span className="text-small text-ink-3">
          {formatCount(items.length)}
          {atLeast}
        </span>
      </h3>
      <ul className="pb-1.5">
        {items.slice(0, SHOWN_MAX).map((item) => (
          <li key={keyOf(item)}>{children(item)}</li>
        ))}
        {more > 0 && (
          <li>
            <AttentionLine href={href} className="text-accent">
              {formatCount(more)}
              {atLeast} more
            </AttentionLine>
          </li>
        )}
      </ul>
    </section>
  );
}

interface AttentionLineProps {
  readonly href: string;
  readonly title?: string;
  readonly className?: string;
  readonly children: ReactNode;
}

export function AttentionLine({ href, title, className, children }: AttentionLineProps) {
  return (
    <Link
      href={href}
      prefetch={false}
      title={title}
      className={cx(
        'flex min-h-8 flex-wrap items-center justify-between gap-x-2 py-1 pr-4 pl-10 transition-colors hover:bg-hover max-md:min-h-11',
        className,
      )}
    >
      {children}
    </Link>
  );
}
