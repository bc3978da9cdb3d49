import { definesRules } from '@/common/packs/change-kind';
import type { FileDifference } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Actor } from '@/server/platform/actor';
import { authorise } from '@/server/platform/policy';

/**
 * Rules, generators and their parameters can modify hosts, so enforcing them requires an extra
 * permission and a recent password confirmation.
 * @param ruled packs with user-deployed rules
 * @throws {AppError} FORBIDDEN with the missing requirement
 */
export function authoriseRules(
  changed: readonly Pick<FileDifference, 'path'>[],
  by: Actor,
  nowMs: number,
  ruled: ReadonlySet<string>,
): void {
  const isOfRules = ({ path }: Pick<FileDifference, 'path'>) =>
    definesRules(path) || ruled.has(packOfParameters(path) ?? '');
  if (!changed.some(isOfRules)) return;
  const call = { path: 'packs.push', type: 'mutation' } as const;
  authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, nowMs);
}
