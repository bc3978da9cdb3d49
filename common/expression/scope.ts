import { nearest } from '@/common/base/nearest';
import type { Path } from './path';
import { Dict, isList, Missing, Unknown, type Value } from './values';

/** A value's source. Unknown fields are omitted. */
export interface Origin {
  /** `collector memory`, `parameter of pack linux`. */
  readonly source: string;
  /** When it was measured or set. */
  readonly atMs?: number;
  readonly pack?: string;
  /** Source pack level: `core`, `global`, `zone` or `local`. */
  readonly level?: string;
  readonly unit?: string;
}

/** Resolves an expression's references. */
export interface Scope {
  /** Returns a missing value if not found. Never throws or blocks. */
  lookup(path: Path): Value;
  /** For explanations. */
  origin(path: Path): Origin | undefined;
}

/** The part of a scope below one root. */
export type RootScope = Scope;

/** The default path roots. */
export const ROOTS: ReadonlySet<string> = new Set([
  'collector',
  'parameters',
  'variables',
  'configuration',
  'loop',
]);

/** Combines root scopes. An unknown root yields a missing value with a reason. */
export function scopeOf(roots: Readonly<Record<string, RootScope>>): Scope {
  const byRoot = new Map(Object.entries(roots));
  return {
    lookup(path) {
      const root = byRoot.get(path.root);
      return root === undefined
        ? new Missing(`${path.root} is not available here`)
        : root.lookup(path);
    },
    origin: (path) => byRoot.get(path.root)?.origin(path),
  };
}

/** A root backed by a tree, with a shared or per-value origin. */
export function treeScope(
  tree: Value,
  originOf: (path: Path) => Origin | undefined = () => undefined,
): RootScope {
  return {
    lookup: (path) => findIn(tree, path.segments, path.root),
    origin: originOf,
  };
}

/**
 * Traverses a tree by dict key, list index or `*` wildcard. Finds only the tree's own entries.
 * @param name the tree's name, used in the missing reason
 */
export function findIn(tree: Value, segments: readonly string[], name: string): Value {
  if (tree instanceof Unknown) return tree;
  let value = tree;
  for (const [at, segment] of segments.entries()) {
    if (segment === '*')
      return findAll(value, segments.slice(at + 1), placeName(name, segments, at));
    const child = childOf(value, segment);
    if (child === undefined) return absent(value, segment, placeName(name, segments, at));
    value = child;
  }
  return value;
}

function placeName(name: string, segments: readonly string[], at: number): string {
  return [name, ...segments.slice(0, at)].join('.');
}

/** Collects existing matches, flattening nested wildcards. */
function findAll(value: Value, rest: readonly string[], name: string): Value {
  const children = childrenOf(value).map((child) => findIn(child, rest, `${name}.*`));
  const found = children.filter((child) => !(child instanceof Missing));
  if (found.length === 0) return new Missing(`nothing in ${name} matches *.${rest.join('.')}`);
  return rest.includes('*') ? found.flatMap((child) => (isList(child) ? child : [child])) : found;
}

function childrenOf(value: Value): readonly Value[] {
  if (isList(value)) return value;
  return value instanceof Dict ? [...value.entries.values()].map(([, child]) => child) : [];
}

function childOf(value: Value, segment: string): Value | undefined {
  if (value instanceof Dict) return value.entries.get(`s${segment}`)?.[1];
  if (isList(value) && /^-?\d{1,9}$/.test(segment)) return value.at(Number(segment));
  return undefined;
}

function absent(value: Value, segment: string, name: string): Missing {
  if (isList(value))
    return new Missing(`${name} is a list of length ${value.length} and has no item ${segment}`);
  if (!(value instanceof Dict)) return new Missing(`${name} has no nested values`);
  const keys = [...value.entries.values()].flatMap(([key]) =>
    typeof key === 'string' ? [key] : [],
  );
  const near = nearest(segment.slice(0, 60), keys.slice(0, 500));
  return new Missing(
    `${name} has no value “${segment.slice(0, 60)}”${near === undefined ? '' : `; did you mean ${near}?`}`,
  );
}
