import { AppError } from '@/common/base/errors';
import type { ComplianceReport } from './compliance';

/**
 * Finds a rule set or generator by ID, file name or display name.
 * @throws {AppError} NOT_FOUND
 */
export function findReport(
  reports: readonly ComplianceReport[],
  name: string,
  noun: string,
): ComplianceReport {
  const found =
    reports.find(({ id }) => id === name) ??
    reports.find(({ id, summary }) => id.endsWith(`.${name}`) || summary === name);
  if (found !== undefined) return found;
  const known = reports.map(({ id }) => id).join(', ') || 'none';
  throw new AppError('NOT_FOUND', `${noun} ${name} not found. Available: ${known}.`);
}
