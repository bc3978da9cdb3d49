import type { ExplainedNode } from '@/common/expression/explain';
import type { SeriesRow } from '@/common/metrics/range';
import type { CheckExplanationPart } from '@/common/monitoring/check-report';

/** What a check compares, as a line over time, and what it compares it with. */
export interface ValueLine {
  /** `diskusage.*.pct_used`: the series that it is made of. */
  readonly path: string;
  /** From a sample to what is compared. */
  readonly of: (sample: number) => number;
  readonly thresholds: readonly Threshold[];
}

export interface Threshold {
  readonly name: 'critical' | 'warning';
  readonly value: number;
}

const COLLECTOR = /^\{\{\s*collector\.([^}]+?)\s*\}\}$/;
const VARIABLE = /^\{\{\s*(variables\.[^}]+?)\s*\}\}$/;
const CONDITIONS = { critical_if: 'critical', warning_if: 'warning' } as const;

/**
 * Finds the value behind a check's conditions: `{{collector.memory.phys_used}} >= 95`, also through a
 * variable, the largest of several series, or a sum with a number that stands still.
 * @returns undefined where a condition compares no series with a number
 */
export function valueLineOf(parts: readonly CheckExplanationPart[]): ValueLine | undefined {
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
  return { ...first.line, thresholds: same.map(({ threshold }) => threshold) };
}

/** Every series that a path with `*` in it means. */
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
  // A constant explains itself, and so is no child.
  const text = node.text.slice(left.end - node.start).replace(/^[\s)]*[<>=!]+\s*/, '');
  const right = limit === undefined ? Number(text) : numberOf(limit);
  return right === undefined || !Number.isFinite(right) ? undefined : { left, right };
}

type Line = Omit<ValueLine, 'thresholds'>;

function lineOf(node: ExplainedNode, parts: readonly CheckExplanationPart[]): Line | undefined {
  const text = node.text.trim();
  const path = COLLECTOR.exec(text)?.[1];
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

/** `100 - x`, `x / 4`: the other side is taken as it is now. */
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
