import { AppError } from '@/common/base/errors';
import { definesRules } from '@/common/packs/change-kind';
import type { FileDifference } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Actor } from '@/server/platform/actor';
import { authorise } from '@/server/platform/policy';

const LISTED_MAX = 5;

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
  const paths = changed.filter(isOfRules).map(({ path }) => path);
  if (paths.length === 0) return;
  if (by.source.kind === 'token') {
    const more = paths.length > LISTED_MAX ? ` and ${paths.length - LISTED_MAX} more` : '';
    throw new AppError(
      'FORBIDDEN',
      `API tokens cannot perform this action, because these files can change hosts: ${paths.slice(0, LISTED_MAX).join(', ')}${more}. Use the dashboard, or the opsbro command as root on the server host.`,
    );
  }
  const call = { path: 'packs.push', type: 'mutation' } as const;
  authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, nowMs);
}
