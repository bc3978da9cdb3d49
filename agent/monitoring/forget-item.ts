import type { CollectorMemory } from '@/agent/collectors/collector-memory';
import { findService, rememberService, unitOf } from '@/agent/collectors/service/service-memory';
import { isProblem } from '@/common/base/check-state';
import { AppError } from '@/common/base/errors';
import type { CheckRunner } from './checks/check-runner';

export interface ForgetDeps {
  readonly checks: Pick<CheckRunner, 'forget' | 'reports'>;
  readonly memory: CollectorMemory;
}

const SUGGESTIONS_MAX = 10;

/**
 * Stops expecting something that was removed on purpose.
 * @param typed an item or a service such as `redis`; `cron` also finds `cron.service`, and `/data/` finds `/data`
 * @returns the IDs of the affected checks
 * @throws {AppError} NOT_FOUND; CONFLICT if the item is present
 */
export function forgetItem({ checks, memory }: ForgetDeps, typed: string): string[] {
  const names = [typed, `${typed}.service`, typed.replace(/(.)\/$/, '$1')];
  const ofService = forgetFailingService({ checks, memory }, typed);
  if (ofService.length > 0) return ofService;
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

/** Forgets a detected service together with its missing units. Its checks end at their next run. */
function forgetFailingService({ checks, memory }: ForgetDeps, typed: string): string[] {
  const service = findService(memory, typed);
  if (service === undefined) return [];
  const reports = checks.reports();
  const failing = reports.filter(
    ({ traits, state, soft }) =>
      traits?.service === service.pack && (isProblem(state) || soft !== null),
  );
  if (failing.length === 0) return [];
  const units = reports
    .flatMap(({ items = [] }) => items)
    .filter(({ name }) => name.endsWith('.service') && service.units.includes(unitOf(name)));
  rememberService(memory, { ...service, state: 'forgotten', hadMetrics: false });
  return [
    ...new Set([
      ...failing.map(({ id }) => id),
      ...units.flatMap(({ name }) => checks.forget(name)),
    ]),
  ];
}
