import type { ExplainedNode } from '@/common/expression/explain';
import type { SeriesRow } from '@/common/metrics/range';
import type { CheckExplanationPart } from '@/common/monitoring/check-report';

/** The time series that a check evaluates, with its thresholds. */
export interface ValueLine {
  /** Source series pattern: `diskusage.*.pct_used`. */
  readonly path: string;
  /** Converts a sample to the compared value. */
  readonly of: (sample: number) => number;
  readonly thresholds: readonly Threshold[];
}

export interface Threshold {
  readonly name: 'critical' | 'warning';
  readonly value: number;
}

const COLLECTOR = /^\{\{\s*collector\.([^}]+?)\s*\}\}$/;
const VARIABLE = /^\{\{\s*(variables\.[^}]+?)\s*\}\}$/;
const ITEM_FIELD = /^\{\{\s*item\.([^}|]+?)\s*\}\}$/;
/** Stands for the item's name in a path. */
const ITEM = '<item>';
const CONDITIONS = { critical_if: 'critical', warning_if: 'warning' } as const;

/**
 * Finds the value in a condition such as `{{collector.memory.phys_used}} >= 95`. Follows variables,
 * the maximum of several series, and arithmetic with a constant.
 * @returns undefined if no condition compares a series with a number
 */
export function valueLineOf(
  parts: readonly CheckExplanationPart[],
  item = '*',
): ValueLine | undefined {
  const found = Object.entries(CONDITIONS).flatMap(([key, name]) => {
    const root = parts.find((part) => part.key === key)?.explanation.root;
    const compared = root === undefined ? undefined : comparisonIn(root);
    const line = compared && lineOf(compared.left, parts);
    return compared === undefined || line === undefined
      ? []
      : [{ line, threshold: { name, value: compared.right } }];
  });
  const [first] = found;
  if (first === undefined) return undefined;
  const same = found.filter(({ line }) => line.path === first.line.path);
  const path = first.line.path.replace(ITEM, () => item.toLowerCase());
  return { ...first.line, path, thresholds: same.map(({ threshold }) => threshold) };
}

/** All series that match a path with `*` wildcards. */
export function rowsOf(rows: readonly SeriesRow[], path: string): readonly SeriesRow[] {
  const parts = path.split('*').map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  const pattern = new RegExp(`^${parts.join('.+')}$`);
  return rows.filter((row) => pattern.test(row.path));
}

function comparisonIn(
  node: ExplainedNode,
): { readonly left: ExplainedNode; readonly right: number } | undefined {
  if (node.kind !== 'compare') {
    return node.children.map(comparisonIn).find((found) => found !== undefined);
  }
  const [left, limit] = node.children;
  if (left === undefined) return undefined;
  // Constants have no child node in the explanation tree.
  const text = node.text.slice(left.end - node.start).replace(/^[\s)]*[<>=!]+\s*/, '');
  const right = limit === undefined ? Number(text) : numberOf(limit);
  return right === undefined || !Number.isFinite(right) ? undefined : { left, right };
}

type Line = Omit<ValueLine, 'thresholds'>;

function lineOf(node: ExplainedNode, parts: readonly CheckExplanationPart[]): Line | undefined {
  const text = node.text.trim();
  const path = COLLECTOR.exec(text)?.[1] ?? itemPath(text, parts);
  if (path !== undefined) return { path, of: (sample) => sample };
  const variable = VARIABLE.exec(text)?.[1];
  if (variable !== undefined) {
    const root = parts.find(({ key }) => key === variable)?.explanation.root;
    return root === undefined ? undefined : lineOf(root, parts);
  }
  if (node.kind === 'call' && /^(max|min)\(/.test(text) && node.children[0] !== undefined) {
    return lineOf(node.children[0], parts);
  }
  return node.kind === 'binary' ? lineOfSum(node, parts) : undefined;
}

/** The series behind `{{item.FIELD}}`, if `for_each` lists a branch of a collector. */
function itemPath(text: string, parts: readonly CheckExplanationPart[]): string | undefined {
  const field = ITEM_FIELD.exec(text)?.[1];
  const list = parts.find(({ key }) => key === 'for_each')?.explanation.root.text ?? '';
  const branch = COLLECTOR.exec(list.trim())?.[1];
  if (field === undefined || branch === undefined) return undefined;
  return field === 'value' ? `${branch}.${ITEM}` : `${branch}.${ITEM}.${field}`;
}

/** Handles `100 - x` and `x / 4`, using the other operand's current value. */
function lineOfSum(node: ExplainedNode, parts: readonly CheckExplanationPart[]): Line | undefined {
  const [first, second] = node.children;
  if (first === undefined) return undefined;
  const before = /^([\d.]+)\s*([-+*])/.exec(node.text);
  const after = /([-+*/])\s*([\d.]+)$/.exec(node.text);
  const line = lineOf(first, parts);
  if (line === undefined) return undefined;
  const { path, of } = line;
  if (second !== undefined) {
    const operator = /[-+*/]/.exec(node.text.slice(first.end - node.start))?.[0];
    const other = numberOf(second);
    if (operator === undefined || other === undefined) return undefined;
    return { path, of: (sample) => reckon(of(sample), operator, other) };
  }
  if (before !== null) {
    return { path, of: (sample) => reckon(Number(before[1]), before[2] ?? '', of(sample)) };
  }
  if (after === null) return undefined;
  return { path, of: (sample) => reckon(of(sample), after[1] ?? '', Number(after[2])) };
}

function reckon(left: number, operator: string, right: number): number {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    default:
      return left / right;
  }
}

function numberOf({ outcome }: ExplainedNode): number | undefined {
  return outcome.is === 'value' && typeof outcome.value === 'number' ? outcome.value : undefined;
}
