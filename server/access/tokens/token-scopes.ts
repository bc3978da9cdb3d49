import type { RuleScope, TokenScope } from '@/common/admin/api-token';
import type { Policy } from '@/server/platform/policy';
import { SCOPE_HELP } from './scope-help';

/** The properties of a procedure that determine its scope. */
interface ScopedProcedure {
  readonly _def: {
    readonly type: 'query' | 'mutation' | 'subscription';
    readonly meta?: unknown;
  };
}

const EVERYTHING: readonly TokenScope[] = [
  { scope: '*:read', help: 'Read everything that the owner can read' },
  { scope: '*:write', help: 'Change everything that the owner can change' },
];

const OF_RULES: readonly (TokenScope & { readonly scope: RuleScope })[] = [
  {
    scope: 'rules:deploy',
    help: 'Deploy and roll back packs with their rules, generators and secrets, which run as root on hosts',
  },
  { scope: 'rules:preview', help: 'Read packs and preview changes to them, including their rules' },
];

/**
 * Lists the scopes: read and write for each router area that offers them to tokens, and an
 * additional scope for each extra permission and each scope for rules in use.
 * @param procedures keyed by path, such as `nodes.edit`, although their declared type is nested
 */
export function scopesOf(procedures: object): TokenScope[] {
  const areaScopes = new Set<string>();
  const grants = new Set<string>();
  const ruleScopes = new Set<RuleScope | undefined>();
  for (const [path, { _def }] of Object.entries<ScopedProcedure>({ ...procedures })) {
    const policy = policyOf(_def.meta);
    if (policy === undefined || policy.role === 'anyone' || policy.proven) continue;
    ruleScopes.add(policy.ruleScope);
    if (policy.grant !== undefined) grants.add(policy.grant);
    areaScopes.add(`${path.split('.')[0]}:${_def.type === 'mutation' ? 'write' : 'read'}`);
  }
  const described = (scope: string): TokenScope => ({ scope, help: SCOPE_HELP[scope] ?? '' });
  const sorted = [...areaScopes].sort((a, b) => a.localeCompare(b));
  const ofRules = OF_RULES.filter(({ scope }) => ruleScopes.has(scope));
  return [...EVERYTHING, ...[...grants].map(described), ...ofRules, ...sorted.map(described)];
}

/** A procedure's declared policy, if any. */
export function policyOf(meta: unknown): Policy | undefined {
  if (typeof meta !== 'object' || meta === null || !('policy' in meta)) return undefined;
  return meta.policy as Policy;
}
