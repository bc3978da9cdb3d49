const QUOTED = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`/g;
/** Label matchers, label lists and comments, which may have dots in PromQL. */
const LABELS =
  /\{[^{}"]*""[^{}]*\}|\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^()]*\)|\s#.*/gi;
/** A dotted path, a leading wildcard, or a function that only Graphite has. */
const GRAPHITE = /\.[^\d\s]|\b[A-Za-z_]\w*\.\d|(?:^|[(,])\s*\*|\b(?:[a-z]+[A-Z]\w*|threshold)\(/;

/** Explore and dashboard panels accept both languages. PromQL metric names have no dots. */
export function isPromql(target: string): boolean {
  return !GRAPHITE.test(target.replace(QUOTED, '""').replace(LABELS, ' '));
}
