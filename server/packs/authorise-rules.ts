import type { FileDifference } from '@/common/packs/pack-revision';
import type { Actor } from '@/server/platform/actor';
import { authorise } from '@/server/platform/policy';

const RULES = /^[^/]+\/(?:compliance|generators|install[eo]rs)\//;
const PARAMETERS = /^([^/]+)\/(?:parameters\/)?parameters\.ya?ml$/;

/**
 * Rules and generators may change machines, and so may the parameters that they go by: what enforces
 * needs more than what observes, and the person's password a moment ago.
 * @param ruled packs with rules of people here
 * @throws {AppError} FORBIDDEN with what is missing
 */
export function authoriseRules(
  changed: readonly Pick<FileDifference, 'path'>[],
  by: Actor,
  nowMs: number,
  ruled: ReadonlySet<string>,
): void {
  const isOfRules = ({ path }: Pick<FileDifference, 'path'>) =>
    RULES.test(path) || ruled.has(PARAMETERS.exec(path)?.[1] ?? '');
  if (!changed.some(isOfRules)) return;
  const call = { path: 'packs.push', type: 'mutation' } as const;
  authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, nowMs);
}
