/** By the id of a role, those that it needs. */
export type RoleNeeds = ReadonlyMap<string, readonly string[]>;

/**
 * Roles that need one another in a circle, none of which could be the cause of another's trouble.
 * @returns `[a.a, b.b, a.a]` for the first one on the way from `role`; undefined when it is on none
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
