import { tokenPacks } from '@/common/admin/api-token';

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

/** The scopes that grant one ability instead of an area, such as `rules:deploy` and `enforce`. */
export function extraScopes(scopes: readonly Scope[]): Scope[] {
  return scopes.filter((one) => !isOfArea(one));
}

/** One row per area, wildcard first. */
export function scopeAreas(scopes: readonly Scope[]): ScopeArea[] {
  const areas = [...new Set(scopes.filter(isOfArea).map(({ scope }) => areaOf(scope)))];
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

/** The pack names in a list that is separated by commas or spaces. */
export function packNames(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}

export function packNamesError(text: string): string | undefined {
  const names = packNames(text);
  const issue = names.length === 0 ? undefined : tokenPacks.safeParse(names).error?.issues[0];
  const name = names[Number(issue?.path[0])];
  return name === undefined
    ? issue?.message
    : `"${name}" is not a pack name. Use lower-case letters, digits and -.`;
}

function isOfArea({ scope }: Scope): boolean {
  return /:(?:read|write)$/.test(scope);
}

function areaOf(scope: string): string {
  return scope.split(':', 1)[0] ?? '';
}
