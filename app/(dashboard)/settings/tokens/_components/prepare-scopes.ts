/** A token scope, as listed by the server. */
export interface Scope {
  /** `nodes:read`, `*:write`. */
  readonly scope: string;
  readonly help: string;
}

/** The read and write scopes of one API area. */
export interface ScopeArea {
  /** `nodes`; `*` is everything. */
  readonly area: string;
  readonly read: Scope | undefined;
  readonly write: Scope | undefined;
}

/** One row per area, wildcard first. */
export function scopeAreas(scopes: readonly Scope[]): ScopeArea[] {
  const areas = [...new Set(scopes.map(({ scope }) => areaOf(scope)))];
  areas.sort((a, b) => Number(b === '*') - Number(a === '*') || a.localeCompare(b));
  const find = (scope: string) => scopes.find((one) => one.scope === scope);
  return areas.map((area) => ({
    area,
    read: find(`${area}:read`),
    write: find(`${area}:write`),
  }));
}

/** Whether a selected wildcard already covers the scope. */
export function isCovered(scope: string, chosen: ReadonlySet<string>): boolean {
  const right = scope.slice(scope.indexOf(':'));
  return !scope.startsWith('*') && chosen.has(`*${right}`);
}

/** The selected scopes, without redundant ones. */
export function requestedScopes(chosen: ReadonlySet<string>): string[] {
  return [...chosen].filter((scope) => !isCovered(scope, chosen)).sort();
}

function areaOf(scope: string): string {
  return scope.split(':', 1)[0] ?? '';
}
