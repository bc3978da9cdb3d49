import type { ReactNode } from 'react';

/** A short label, such as a group, pack or version. Use `Status` for states. */
export function Badge({ children, title }: { children: ReactNode; title?: string }) {
  return (
    <span
      title={title}
      className="inline-flex h-5 max-w-48 min-w-0 items-center rounded-sm border border-line bg-canvas px-1.5 text-small text-ink-2"
    >
      <span className="truncate">{children}</span>
    </span>
  );
}
