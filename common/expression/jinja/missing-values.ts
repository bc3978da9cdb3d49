import type { Watch } from '../compile';
import type { Frame, Run } from '../frame';
import type { Node } from '../syntax';
import { isTrue, Missing, Unknown, type Value } from '../values';

/**
 * Expressions propagate a missing value, while Jinja treats it as false or empty. This adapts a
 * template's code so that the difference is reported instead of changing the output silently.
 */
export function jinjaMissing(report: (frame: Frame, missing: Missing, node: Node) => void): Watch {
  const runs = new Map<Node, Run>();
  const adapt: Watch = (node, run) => {
    if (node.kind === 'logic' && node.operator === 'and') {
      return firstFalse(node.operands.flatMap((operand) => runs.get(operand) ?? []));
    }
    const isSource = node.kind === 'call' || node.kind === 'reference';
    if (!isSource && !canBeTrueInJinja(node)) return run;
    const Reported = isSource ? Unknown : Missing;
    return (frame) => {
      const value = run(frame);
      if (value instanceof Reported) report(frame, value, node);
      return value;
    };
  };
  return (node, run) => {
    const adapted = adapt(node, run);
    runs.set(node, adapted);
    return adapted;
  };
}

function firstFalse(operands: readonly Run[]): Run {
  return (frame) => {
    let value: Value = null;
    for (const operand of operands) {
      value = operand(frame);
      if (value instanceof Missing || !isTrue(value)) break;
    }
    return value;
  };
}

function canBeTrueInJinja(node: Node): boolean {
  if (node.kind !== 'compare') return node.kind === 'not' || node.kind === 'text';
  return node.rest.some(({ operator }) => operator === '!=' || operator === 'not in');
}
