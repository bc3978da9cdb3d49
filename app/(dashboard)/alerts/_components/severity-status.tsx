import { Status } from '@/app/_components/ui/status';
import type { Severity } from '@/common/alerting/alert';
import { type Handling, HEALTH_STATES, lookOf } from '@/common/base/health';

export const SEVERITY_STATUS = { ...HEALTH_STATES, ok: { kind: 'ok', word: 'Resolved' } } as const;

interface SeverityStatusProps {
  readonly severity: Severity | 'ok';
  readonly handling?: Handling | null;
  /** It ended without a recovery. */
  readonly isGone?: boolean | undefined;
}

/** Shows the severity or the handling, or that the alert is resolved. */
export function SeverityStatus({ severity, handling, isGone }: SeverityStatusProps) {
  if (isGone) return <Status kind="unknown" word="Closed" />;
  return (
    <Status {...(handling ? lookOf({ state: severity, handling }) : SEVERITY_STATUS[severity])} />
  );
}
