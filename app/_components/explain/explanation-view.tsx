import type { Explanation } from '@/common/expression/explain';
import { ExplanationTree } from './explanation-tree';
import { reasonsOf, type Variables } from './prepare-reasons';
import { ReasonText } from './reason-text';

interface ExplanationViewProps {
  readonly explanation: Explanation;
  /** A check's evaluated variables, which the summary expands. */
  readonly variables?: Variables;
}

/** Explains an expression's result with a summary sentence and a tree. */
export function ExplanationView({ explanation, variables }: ExplanationViewProps) {
  return (
    <div className="flex min-w-0 flex-col gap-3">
      <p className="leading-6 [overflow-wrap:anywhere]">
        <span className="font-medium">{outcomeInWords(explanation)}</span> because{' '}
        <ReasonText reasons={reasonsOf(explanation, variables)} />
      </p>
      <ExplanationTree root={explanation.root} />
    </div>
  );
}

/** `True`, `93.2`, `Missing` and the like, at the start of a sentence. */
function outcomeInWords({ outcome }: Explanation): string {
  switch (outcome.is) {
    case 'value':
      return outcome.shown;
    case 'missing':
      return 'Missing';
    case 'failed':
      return 'Failed';
    case 'skipped':
      return 'Not evaluated';
  }
}
