import { FAILURE_ITEM, type ReadFailure } from '@/common/monitoring/devices/device-reading';
import type { ItemResult, MeasuredCheck } from './advance-check';
import type { TrackedCheck } from './device-memory';

const ANY_OUTPUT = /^/;

/** As for a whole device, a single failed poll changes nothing. */
const UNREADABLE_ATTEMPTS = 2;

/**
 * The check of a profile that could not be read completely. Its unread items are unknown, except
 * that their warnings and critical problems stay open.
 * @param measured the part that was read
 */
export function failedCheck(
  { error, ...definition }: ReadFailure,
  measured: MeasuredCheck | undefined,
  before: TrackedCheck | undefined,
): MeasuredCheck {
  const unread = (name: string): ItemResult => ({
    name,
    state: 'unknown',
    output: `${name} cannot be read: ${error}`,
    holds: false,
    attempts: UNREADABLE_ATTEMPTS,
    keeps: ANY_OUTPUT,
  });
  const known = (measured?.items ?? []).filter(({ state }) => state !== 'unknown');
  const names = [...(measured?.items ?? []), ...(before?.items ?? [])].map(({ name }) => name);
  const unknown = new Set([FAILURE_ITEM, ...names]);
  for (const { name } of known) unknown.delete(name);
  const items = [...known, ...[...unknown].map(unread)];
  return { attempts: UNREADABLE_ATTEMPTS, emptyOutput: '', ...definition, ...measured, items };
}
