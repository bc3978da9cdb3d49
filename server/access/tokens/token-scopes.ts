import type { RuleScope, TokenScope } from '@/common/admin/api-token';
import type { Policy } from '@/server/platform/policy';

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
  const verbs = new Map<string, string[]>();
  const grants = new Map<string, TokenScope>();
  const ruleScopes = new Set<RuleScope | undefined>();
  for (const [path, { _def }] of Object.entries<ScopedProcedure>({ ...procedures })) {
    const policy = policyOf(_def.meta);
    if (policy === undefined || policy.role === 'anyone' || policy.proven) continue;
    ruleScopes.add(policy.ruleScope);
    const { grant } = policy;
    if (grant !== undefined) {
      grants.set(grant, { scope: grant, help: `Use the owner's "${grant}" permission` });
    }
    const [area = '', verb = ''] = path.split('.');
    const scope = `${area}:${_def.type === 'mutation' ? 'write' : 'read'}`;
    verbs.set(scope, [...(verbs.get(scope) ?? []), verb]);
  }
  const scopes = [...verbs].map(([scope, names]) => ({ scope, help: names.sort().join(', ') }));
  scopes.sort((a, b) => a.scope.localeCompare(b.scope));
  const ofRules = OF_RULES.filter(({ scope }) => ruleScopes.has(scope));
  return [...EVERYTHING, ...grants.values(), ...ofRules, ...scopes];
}

/** A procedure's declared policy, if any. */
export function policyOf(meta: unknown): Policy | undefined {
  if (typeof meta !== 'object' || meta === null || !('policy' in meta)) return undefined;
  return meta.policy as Policy;
}
