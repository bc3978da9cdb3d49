import { Status, type StatusKind } from '@/app/_components/ui/status';
import type { Severity } from '@/common/alerting/alert';

interface SeverityShown {
  readonly kind: StatusKind;
  readonly word: string;
}

export const SEVERITY_STATUS: Readonly<Record<Severity | 'ok', SeverityShown>> = {
  ok: { kind: 'ok', word: 'Resolved' },
  unknown: { kind: 'unknown', word: 'Unknown' },
  warning: { kind: 'warning', word: 'Warning' },
  critical: { kind: 'critical', word: 'Critical' },
};

interface SeverityStatusProps {
  readonly severity: Severity | 'ok';
  /** It ended without a recovery. */
  readonly isGone?: boolean | undefined;
}

/** Shows the severity, or that the alert is resolved. */
export function SeverityStatus({ severity, isGone }: SeverityStatusProps) {
  if (isGone) return <Status kind="unknown" word="Closed" />;
  const { kind, word } = SEVERITY_STATUS[severity];
  return <Status kind={kind} word={word} />;
}
