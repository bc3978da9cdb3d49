import { STATUS_TEXT } from '@/app/_components/ui/status';
import type { CheckState } from '@/common/base/check-state';
import { HEALTH_STATES } from '@/common/base/health';
import type { CheckExplanationPart } from '@/common/monitoring/check-report';
import { ExplainedParts } from './explained-parts';
import { decidingPart, variablesOf } from './prepare-check';
import { reasonsOf } from './prepare-reasons';
import { ReasonText } from './reason-text';

interface CheckExplanationViewProps {
  readonly state: CheckState;
  readonly parts: readonly CheckExplanationPart[];
}

/**
 * Explains a check's state: the deciding value, its source and threshold, then every expression.
 */
export function CheckExplanationView({ state, parts }: CheckExplanationViewProps) {
  const decided = decidingPart(state, parts);
  const variables = variablesOf(parts);
  const { kind, word } = HEALTH_STATES[state];
  return (
    <div className="flex min-w-0 flex-col gap-3">
      {decided !== undefined && (
        <p className="leading-6 [overflow-wrap:anywhere]">
          <span className={`font-medium ${STATUS_TEXT[kind]}`}>{word}</span>{' '}
          {decided.holds ? 'because ' : 'although '}
          <ReasonText reasons={reasonsOf(decided.part.explanation, variables)} />
          {!decided.holds && ` ${ALTHOUGH}`}
        </p>
      )}
      <ExplainedParts
        parts={parts}
        isOpen={(key) => decided === undefined || isShown(key, decided.part.key)}
      />
    </div>
  );
}

const ALTHOUGH =
  'The state changes only after the required attempts, or when the recovery condition is met.';

/** The deciding expression and its variables. */
function isShown(key: string, decided: string): boolean {
  return key === decided || (key.startsWith('variables.') && decided !== 'if');
}
