import type { CheckState } from '@/common/base/check-state';
import type { CheckExplanationPart } from '@/common/monitoring/check-report';
import type { Variables } from './prepare-reasons';

type Parts = readonly CheckExplanationPart[];

/** The expression that determined the check's state. */
export interface DecidingExpression {
  readonly part: CheckExplanationPart;
  /** False if the current evaluation no longer matches the state. */
  readonly holds: boolean;
}

export function variablesOf(parts: Parts): Variables {
  const found = parts.filter(({ key }) => key.startsWith('variables.'));
  return new Map(
    found.map(({ key, explanation }) => [key.slice('variables.'.length), explanation]),
  );
}

/** @returns undefined for checks without expressions, such as plugins and passive checks */
export function decidingPart(state: CheckState, parts: Parts): DecidingExpression | undefined {
  const of = (key: string) => parts.find((part) => part.key === key);
  switch (state) {
    case 'critical':
      return toEvaluation(of('critical_if'), isTrue);
    case 'warning':
      return toEvaluation(of('warning_if'), isTrue);
    case 'unknown':
      return undeterminedPart(parts);
    case 'ok':
      return toEvaluation(worstOf(of('critical_if'), of('warning_if')), (part) => !isTrue(part));
    default:
      return undefined;
  }
}

function toEvaluation(
  part: CheckExplanationPart | undefined,
  holds: (part: CheckExplanationPart) => boolean,
): DecidingExpression | undefined {
  return part === undefined ? undefined : { part, holds: holds(part) };
}

/** An OK check is explained by its soft state, or else its lowest threshold. */
function worstOf(
  critical: CheckExplanationPart | undefined,
  warning: CheckExplanationPart | undefined,
): CheckExplanationPart | undefined {
  return critical !== undefined && isTrue(critical) ? critical : (warning ?? critical);
}

/** Prefers a condition to a variable, since it identifies the variable involved. */
function undeterminedPart(parts: Parts): DecidingExpression | undefined {
  const unresolved = parts.filter(({ explanation }) => explanation.outcome.is !== 'value');
  const part = unresolved.find(({ key }) => key.endsWith('_if')) ?? unresolved[0];
  return part === undefined ? undefined : { part, holds: true };
}

function isTrue({ explanation: { outcome } }: CheckExplanationPart): boolean {
  return outcome.is === 'value' && outcome.isTrue;
}
