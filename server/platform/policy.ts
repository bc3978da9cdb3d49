import { type RuleScope, scopesIncluding } from '@/common/admin/api-token';
import { type Grant, mayActAs, type Role } from '@/common/admin/user';
import { AppError } from '@/common/base/errors';
import { STANDARD_AREAS } from '@/common/base/standard-names';
import type { Actor } from './actor';

/** A procedure's access requirements. A test verifies that every procedure has a policy. */
export interface Policy {
  readonly role: Role | 'anyone';
  readonly grant?: Grant;
  /** Sensitive: requires a recent password confirmation and rejects tokens. */
  readonly proven?: true;
  /** Also admits a token that has this scope instead of the scope of the procedure's area. */
  readonly ruleScope?: RuleScope;
}

export interface Call {
  /** `nodes.edit` */
  readonly path: string;
  readonly type: 'query' | 'mutation' | 'subscription';
}

export const PROVEN_MS_MAX = 5 * 60_000;

/** The error for which clients show a password prompt. */
const PROVE_AGAIN = 'Confirm with your password first: this is a sensitive action.';

/** A machine-readable reason. The UI prompts for the password and retries the call. */
export function reasonOf(error: unknown): 'prove-again' | null {
  return AppError.is(error) && error.message === PROVE_AGAIN ? 'prove-again' : null;
}

/** @throws {AppError} UNAUTHENTICATED without an actor; FORBIDDEN with the missing requirement */
export function authorise(
  policy: Policy,
  actor: Actor | undefined,
  call: Call,
  nowMs: number,
): Actor {
  if (actor === undefined) throw new AppError('UNAUTHENTICATED', 'Sign in first.');
  const { user, source } = actor;
  if (policy.role !== 'anyone' && !mayActAs(user, policy.role)) {
    throw new AppError(
      'FORBIDDEN',
      `This requires the role ${policy.role}; yours is ${user.role}.`,
    );
  }
  if (policy.grant !== undefined && !user.grants.includes(policy.grant)) {
    throw missingPermission(policy.grant);
  }
  if (source.kind === 'token') checkScope(policy, user, source, call);
  if (source.kind === 'browser' && policy.proven && nowMs - source.provenMs > PROVEN_MS_MAX) {
    throw new AppError('FORBIDDEN', PROVE_AGAIN);
  }
  return actor;
}

function checkScope(
  policy: Policy,
  user: Actor['user'],
  source: Extract<Actor['source'], { kind: 'token' }>,
  { path, type }: Call,
): void {
  if (policy.proven) {
    throw new AppError(
      'FORBIDDEN',
      'API tokens cannot perform this action. Use the dashboard, or the opsbro command as root on the server host.',
    );
  }
  // A token does not inherit its owner's extra grants; each needs an explicit scope.
  if (policy.grant !== undefined && !source.scopes.includes(policy.grant)) {
    throw missingScope(source.name, policy.grant);
  }
  const area = path.split('.', 1)[0] ?? '';
  const right = type === 'mutation' ? 'write' : 'read';
  if (hasAreaScope(source.scopes, area, right)) return;
  const { ruleScope } = policy;
  if (ruleScope === undefined || !hasRuleScope(source, 'rules:preview'))
    throw missingScope(source.name, `${area}:${right}`);
  if (!hasRuleScope(source, ruleScope)) throw missingScope(source.name, ruleScope);
  if (!user.grants.includes('enforce')) throw missingPermission('enforce');
}

export function hasAreaScope(
  scopes: readonly string[],
  area: string,
  right: 'read' | 'write',
): boolean {
  const names = [...STANDARD_AREAS].find((pair) => pair.includes(area)) ?? [area];
  return ['*', ...names].some((name) => scopes.includes(`${name}:${right}`));
}

/** Whether the source is a token with this scope. Its owner's permission is checked separately. */
export function hasRuleScope(source: Actor['source'], scope: RuleScope): boolean {
  return (
    source.kind === 'token' && scopesIncluding(scope).some((each) => source.scopes.includes(each))
  );
}

/** Why the actor cannot use a permission; undefined if it can. */
export function missingGrant({ user, source }: Actor, grant: Grant): AppError | undefined {
  if (!user.grants.includes(grant)) return missingPermission(grant);
  const isInScope = source.kind !== 'token' || source.scopes.includes(grant);
  return isInScope ? undefined : missingScope(source.name, grant);
}

function missingPermission(grant: Grant): AppError {
  return new AppError(
    'FORBIDDEN',
    `This requires the "${grant}" permission. An admin can grant it in Settings → Users.`,
  );
}

function missingScope(tokenName: string, scope: string): AppError {
  return new AppError(
    'FORBIDDEN',
    `The token "${tokenName}" lacks the scope ${scope}. Create one that has it in Settings → API tokens.`,
  );
}
