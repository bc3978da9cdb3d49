/** Dependencies by role ID. */
export type RoleNeeds = ReadonlyMap<string, readonly string[]>;

/**
 * Finds a dependency cycle, in which no role could be the root cause.
 * @returns the first cycle from `role`, as `[a.a, b.b, a.a]`; undefined if it is in none
 */
export function cycleOf(role: string, needs: RoleNeeds): readonly string[] | undefined {
  const seen = new Set<string>();
  const search = (id: string): readonly string[] | undefined => {
    if (seen.has(id)) return undefined;
    seen.add(id);
    for (const next of needs.get(id) ?? []) {
      if (next === role) return [id, next];
      const rest = search(next);
      if (rest !== undefined) return [id, ...rest];
    }
    return undefined;
  };
  return search(role);
}

/** `web.shop needs db.main, which needs web.shop` */
export function cycleText([first = '', ...others]: readonly string[]): string {
  return `${first} needs ${others.join(', which needs ')}`;
}
