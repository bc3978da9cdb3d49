import { ChevronRight } from 'lucide-react';
import type { ReactNode } from 'react';
import { cx } from '@/app/_lib/cx';

interface DisclosureProps {
  readonly summary: string;
  /** Secondary text beside the summary. */
  readonly note?: string | undefined;
  readonly open?: boolean;
  /** Called when opened or closed. */
  readonly onToggle?: (() => void) | undefined;
  readonly children: ReactNode;
  readonly className?: string;
}

/** Collapsible details. */
export function Disclosure({
  summary,
  note,
  open = false,
  onToggle,
  children,
  className,
}: DisclosureProps) {
  return (
    <details className={cx('group', className)} open={open} onToggle={onToggle}>
      <summary className="flex min-h-8 items-center gap-2 font-medium max-md:min-h-11">
        <ChevronRight
          aria-hidden
          className="size-4 shrink-0 text-ink-3 transition-transform [[open]>summary>&]:rotate-90"
        />
        <span className={cx(note !== undefined && 'shrink-0')}>{summary}</span>
        {note !== undefined && <span className="text-small font-normal text-ink-3">{note}</span>}
      </summary>
      {children}
    </details>
  );
}
