import type { ReactNode } from 'react';
import { StatusIcon } from './status';

/** A form-level error, announced by screen readers. Input is preserved. */
export function FormError({ children }: { children: ReactNode }) {
  return (
    <div role="alert" className="empty:hidden">
      {children !== undefined && (
        <p className="flex items-start gap-2 rounded-md bg-critical-tint px-3 py-2 text-critical">
          <StatusIcon kind="critical" className="mt-0.5" />
          {children}
        </p>
      )}
    </div>
  );
}
