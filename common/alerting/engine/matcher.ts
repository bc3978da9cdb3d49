import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { Condition, Severity, SubjectKind } from '../alert';
import type { AlertMatcher } from '../alert-matcher';

/** @param severity the current or last notified severity */
export type Matches = (condition: Condition, severity: Severity | 'ok') => boolean;

/** One condition of a matcher. */
export interface Clause {
  /** Description: `nodes in db`, `warning or critical`. */
  readonly text: string;
  readonly matches: Matches;
}

/**
 * Compiles a matcher once for use on many alerts.
 * @throws {ExpressionError} if its group set is invalid
 */
export function compileMatcher(matcher: AlertMatcher): Matches {
  const clauses = clausesOf(matcher).map(({ matches }) => matches);
  return (condition, severity) => clauses.every((matches) => matches(condition, severity));
}

/**
 * The clauses that must all match; empty for a catch-all matcher.
 * @throws {ExpressionError} if its group set is invalid
 */
export function clausesOf(matcher: AlertMatcher): readonly Clause[] {
  const clauses: Clause[] = [];
  const { nodeIds, roles, checks, items = [], kinds, severities, group } = matcher;
  if (kinds.length > 0) {
    const text = kinds.map((kind) => KIND_WORDS[kind]).join(' or ');
    clauses.push({ text, matches: ({ kind }) => kinds.includes(kind) });
  }
  if (severities.length > 0) {
    const wanted: ReadonlySet<string> = new Set(severities);
    const text = severities.join(' or ');
    clauses.push({ text, matches: (_, severity) => wanted.has(severity) });
  }
  if (nodeIds.length > 0) {
    const wanted = new Set(nodeIds);
    const text = nodeIds.length === 1 ? 'one node' : `${nodeIds.length} nodes`;
    clauses.push({ text, matches: ({ nodeId }) => nodeId !== null && wanted.has(nodeId) });
  }
  if (checks.length > 0) {
    const isWanted = namesIn(checks);
    const text = checks.join(', ');
    clauses.push({ text, matches: ({ check }) => check !== null && isWanted(check) });
  }
  if (items.length > 0) {
    const wanted = new Set(items);
    const text = `item ${items.join(' or ')}`;
    clauses.push({ text, matches: ({ item }) => item !== undefined && wanted.has(item) });
  }
  if (roles.length > 0) {
    const isWanted = namesIn(roles);
    const text = `nodes with role ${roles.join(' or ')}`;
    clauses.push({ text, matches: ({ roles: played = [] }) => played.some(isWanted) });
  }
  if (group.trim() !== '') {
    const isSelected = compileGroupSet(readGroupSet(group));
    const text = `nodes in ${group.trim()}`;
    clauses.push({ text, matches: ({ groups }) => isSelected(setOf(groups)) });
  }
  return clauses;
}

const KIND_WORDS: Readonly<Record<SubjectKind, string>> = {
  node: 'node alerts',
  check: 'checks',
  external: 'external alerts',
};

/** `linux.*` matches the whole pack. */
function namesIn(names: readonly string[]): (name: string) => boolean {
  const wanted = new Set(names);
  return (name) => wanted.has(name) || wanted.has(`${name.split('.', 1)[0]}.*`);
}

/** All checks of a node share the same list instance. */
const sets = new WeakMap<readonly string[], ReadonlySet<string>>();

function setOf(groups: readonly string[]): ReadonlySet<string> {
  const known = sets.get(groups);
  if (known !== undefined) return known;
  const made = new Set(groups);
  sets.set(groups, made);
  return made;
}
