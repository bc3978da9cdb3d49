import type { ExplainedNode, Outcome } from '@/common/expression/explain';
import type { CheckExplanationPart } from '@/common/monitoring/check-report';

/** The limit of `ReportedCheckStatus.explanationJson`. */
const LENGTH_MAX = 16_384;

/** Depths to try in turn until an explanation fits. */
const DEPTHS = [Number.POSITIVE_INFINITY, 4, 2, 1, 0];

/**
 * Serialises an explanation within the size limit. Values are dropped first, since their truncated
 * text is also included, then the deepest levels. The JSON itself is never truncated.
 * @returns `''` if nothing fits or there are no parts
 */
export function explanationJson(parts: readonly CheckExplanationPart[]): string {
  if (parts.length === 0) return '';
  const whole = JSON.stringify(parts);
  if (whole.length <= LENGTH_MAX) return whole;
  for (const depth of DEPTHS) {
    const json = JSON.stringify(parts.map((part) => trimmed(part, depth)));
    if (json.length <= LENGTH_MAX) return json;
  }
  return '';
}

function trimmed({ key, explanation }: CheckExplanationPart, depth: number): CheckExplanationPart {
  const { text, outcome, root } = explanation;
  return {
    key,
    explanation: { text, outcome: withoutValue(outcome), root: shallow(root, depth) },
  };
}

function shallow(node: ExplainedNode, depth: number): ExplainedNode {
  const children = depth > 0 ? node.children.map((child) => shallow(child, depth - 1)) : [];
  return { ...node, outcome: withoutValue(node.outcome), children };
}

function withoutValue(outcome: Outcome): Outcome {
  return outcome.is === 'value' ? { ...outcome, value: null } : outcome;
}
