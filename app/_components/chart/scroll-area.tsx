import type { ReactNode } from 'react';

interface ScrollAreaProps {
  /** Accessible label. */
  readonly label: string;
  readonly className: string;
  readonly children: ReactNode;
}

/** A tab stop makes overflowing content reachable by keyboard. */
const REACHABLE = { tabIndex: 0 };

/** An independently scrolling region. */
export function ScrollArea({ label, className, children }: ScrollAreaProps) {
  return (
    <section {...REACHABLE} aria-label={label} className={className}>
      {children}
    </section>
  );
}
