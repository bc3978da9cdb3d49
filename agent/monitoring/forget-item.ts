import { AppError } from '@/common/base/errors';
import type { CheckRunner } from './checks/check-runner';

export interface ForgetDeps {
  readonly checks: Pick<CheckRunner, 'forget' | 'reports'>;
}

const SUGGESTIONS_MAX = 10;

/**
 * Stops expecting something that was removed on purpose.
 * @param typed an item's name; `cron` also finds `cron.service`, and `/data/` finds `/data`
 * @returns the IDs of the affected checks
 * @throws {AppError} NOT_FOUND; CONFLICT if the item is present
 */
export function forgetItem({ checks }: ForgetDeps, typed: string): string[] {
  const names = [typed, `${typed}.service`, typed.replace(/(.)\/$/, '$1')];
  for (const name of names) {
    const affected = checks.forget(name);
    if (affected.length > 0) return affected;
  }
  const items = checks.reports().flatMap((report) => report.items ?? []);
  if (items.some(({ name }) => names.includes(name))) {
    throw new AppError(
      'CONFLICT',
      `${typed} was present when its check last ran. If you just removed it, try again in 30 seconds. To stop monitoring a present item, disable it in the check's thresholds.`,
    );
  }
  const missing = new Set(items.filter(({ canForget }) => canForget).map(({ name }) => name));
  const hint =
    missing.size === 0
      ? 'Nothing is missing on this node.'
      : `You can forget: ${[...missing].slice(0, SUGGESTIONS_MAX).join(', ')}.`;
  throw new AppError('NOT_FOUND', `Item ${typed} not found. ${hint}`);
}
