import { z } from 'zod';

/** The nodes that a parameter or secret is set for. A node is given by name or ID. */
export const parameterScope = z
  .string()
  .regex(
    /^(?:global|(?:zone|group):[a-z0-9][a-z0-9_.:-]{0,63}|node:[^\0\n]{1,255})$/,
    'expected global, zone:NAME, group:NAME or node:NAME',
  );

export interface ScopeParts {
  readonly kind: 'global' | 'zone' | 'group' | 'node';
  readonly name: string;
}

export function splitScope(scope: string): ScopeParts {
  const [kind, ...name] = scope.split(':');
  return { kind: kind as ScopeParts['kind'], name: name.join(':') };
}

/** Such as `all nodes` or `group cache`. */
export function scopeLabel(scope: string): string {
  return scope === 'global' ? 'all nodes' : scope.replace(':', ' ');
}

export interface ScopedNode {
  readonly id: string;
  readonly name: string;
  readonly groups: readonly string[];
}

/** The entries for a node's groups and the node itself, in ascending precedence. */
export function matchingScopes<Entry extends { readonly scope: string }>(
  entries: readonly Entry[],
  { id, name, groups }: ScopedNode,
): Entry[] {
  const scopes = [
    ...groups.toSorted().map((group) => `group:${group}`),
    `node:${name}`,
    `node:${id}`,
  ];
  return [...new Set(scopes)].flatMap((wanted) =>
    entries.filter(({ scope }) => scope.toLowerCase() === wanted.toLowerCase()),
  );
}
