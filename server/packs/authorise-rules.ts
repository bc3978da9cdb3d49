import type { RuleScope } from '@/common/admin/api-token';
import { mayActAs } from '@/common/admin/user';
import { AppError } from '@/common/base/errors';
import { definesRules } from '@/common/packs/change-kind';
import type { FileDifference } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Actor } from '@/server/platform/actor';
import { authorise, hasRuleScope } from '@/server/platform/policy';

export type RuleAction = 'deploy' | 'preview' | 'approve';

const LISTED_MAX = 5;

/** No scope allows an approval, which must come from a person. */
const SCOPES: Readonly<Partial<Record<RuleAction, RuleScope>>> = {
  deploy: 'rules:deploy',
  preview: 'rules:preview',
};

/**
 * Rules, generators and their parameters can modify hosts, so enforcing them requires an extra
 * permission, and a recent password confirmation or a token with the scope for it.
 * @param ruled packs with user-deployed rules
 * @throws {AppError} FORBIDDEN with the missing requirement
 */
export function authoriseRules(
  changed: readonly Pick<FileDifference, 'path'>[],
  by: Actor,
  nowMs: number,
  { ruled, action }: { readonly ruled: ReadonlySet<string>; readonly action: RuleAction },
): void {
  const isOfRules = ({ path }: Pick<FileDifference, 'path'>) =>
    definesRules(path) || ruled.has(packOfParameters(path) ?? '');
  const paths = changed.filter(isOfRules).map(({ path }) => path);
  if (paths.length === 0) return;
  const more = paths.length > LISTED_MAX ? ` and ${paths.length - LISTED_MAX} more` : '';
  const why = `these files can change hosts: ${paths.slice(0, LISTED_MAX).join(', ')}${more}`;
  authoriseHostChange(by, nowMs, { action, why });
}

/**
 * @param why completes "because" in the error for a token
 * @throws {AppError} FORBIDDEN with the missing requirement
 */
export function authoriseHostChange(
  by: Actor,
  nowMs: number,
  { action, why }: { readonly action: RuleAction; readonly why: string },
): void {
  const { source, user } = by;
  if (source.kind !== 'token') {
    const call = { path: 'packs.push', type: 'mutation' } as const;
    authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, nowMs);
    return;
  }
  const scope = SCOPES[action];
  if (scope === undefined) {
    const message = `API tokens cannot perform this action, because ${why}. Use the dashboard, or the opsbro command as root on the server host.`;
    throw new AppError('FORBIDDEN', message);
  }
  if (!hasRuleScope(source, scope)) {
    const message = `The token "${source.name}" needs the scope ${scope}, because ${why}. Create one that has it in Settings → API tokens.`;
    throw new AppError('FORBIDDEN', message);
  }
  if (!mayActAs(user, 'operator') || !user.grants.includes('enforce')) {
    const message = `The owner of the token "${source.name}" needs the "enforce" permission, because ${why}. An admin can grant it in Settings → Users.`;
    throw new AppError('FORBIDDEN', message);
  }
}
