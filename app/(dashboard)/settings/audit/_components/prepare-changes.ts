import type { Json } from '@/common/base/json';

/** A changed value. An absent side is undefined. */
export interface Change {
  /** `groups`, `collectorIntervalsMs.cpustats`; `value` for a scalar root. */
  readonly path: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/**
 * Diffs two states by leaf. A list of scalars is one leaf. Empty fields of new objects are ignored.
 */
export function changesOf(before: Json, after: Json): Change[] {
  const old = leavesOf(before);
  const now = leavesOf(after);
  const paths = [...new Set([...old.keys(), ...now.keys()])];
  return paths
    .map((path) => ({ path, before: old.get(path), after: now.get(path) }))
    .filter(({ before: was, after: is }) => was !== is && !(was === undefined && isNothing(is)));
}

/** `files.0.change` becomes `files 1 › change`. */
export function fieldLabel(path: string): string {
  return path
    .replace(/\.(\d{1,3})(?=\.)/g, (_, index: string) => ` ${Number(index) + 1}`)
    .replaceAll('.', ' › ');
}

const EMPTY = 'empty';
const NONE = 'none';
const NOTHING = 'nothing';

function isNothing(text: string | undefined): boolean {
  return text === EMPTY || text === NONE || text === NOTHING;
}

function leavesOf(value: Json): ReadonlyMap<string, string> {
  const leaves = new Map<string, string>();
  if (value !== null) collect(value, '', leaves);
  return leaves;
}

function collect(value: Json, path: string, leaves: Map<string, string>): void {
  if (!isBranch(value)) {
    leaves.set(path || 'value', leafText(value));
    return;
  }
  for (const [key, inner] of Object.entries(value)) {
    collect(inner, path === '' ? key : `${path}.${key}`, leaves);
  }
}

type Branch = { readonly [key: string]: Json } | readonly Json[];

/** A non-empty object or a list of objects. */
function isBranch(value: Json): value is Branch {
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.some((item) => typeof item === 'object' && item !== null);
  return Object.keys(value).length > 0;
}

function leafText(value: Json): string {
  if (Array.isArray(value)) return value.length === 0 ? NONE : value.join(', ');
  if (value === null) return NOTHING;
  if (typeof value === 'object') return NONE;
  return value === '' ? EMPTY : String(value);
}
