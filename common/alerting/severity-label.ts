import type { Severity } from './alert';

/** Common severity labels. Any other value is a warning. */
const SEVERITIES: Readonly<Record<string, Severity>> = {
  critical: 'critical',
  page: 'critical',
  error: 'critical',
  emergency: 'critical',
  info: 'unknown',
  none: 'unknown',
};

export function severityOf(word: string): Severity {
  const known = word.toLowerCase();
  return Object.hasOwn(SEVERITIES, known) ? (SEVERITIES[known] ?? 'warning') : 'warning';
}
