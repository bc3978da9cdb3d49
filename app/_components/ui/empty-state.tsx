import type { LucideIcon } from 'lucide-react';
import type { ReactNode } from 'react';

interface EmptyStateProps {
  readonly icon?: LucideIcon;
  /** For example, `No node matches`. */
  readonly title: string;
  /** Explains what will appear here and when. */
  readonly children?: ReactNode;
  readonly action?: ReactNode;
}

/** Describes missing content and how to add it. */
export function EmptyState({ icon: Icon, title, children, action }: EmptyStateProps) {
  return (
    <div className="flex flex-col items-start gap-3 px-4 py-8 sm:px-8">
      {Icon && <Icon aria-hidden className="size-5 text-ink-3" strokeWidth={1.75} />}
      <div>
        <p className="font-medium">{title}</p>
        {children !== undefined && <div className="mt-1 max-w-prose text-ink-2">{children}</div>}
      </div>
      {action}
    </div>
  );
}
