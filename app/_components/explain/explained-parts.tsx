import type { CheckExplanationPart } from '@/common/monitoring/check-report';
import { Disclosure } from '../ui/disclosure';
import { ExplanationTree } from './explanation-tree';

interface ExplainedPartsProps {
  readonly parts: readonly CheckExplanationPart[];
  /** Selects the initially expanded parts. Default: all. */
  readonly isOpen?: (key: string) => boolean;
}

/** A file's expressions by key, with results and explanations. */
export function ExplainedParts({ parts, isOpen = () => true }: ExplainedPartsProps) {
  return (
    <div className="flex flex-col">
      {parts.map(({ key, explanation }) => (
        <Disclosure key={key} summary={key} note={noteOf(explanation.outcome)} open={isOpen(key)}>
          <div className="mb-2 ml-6 min-w-0">
            <ExplanationTree root={explanation.root} />
          </div>
        </Disclosure>
      ))}
    </div>
  );
}

function noteOf(outcome: CheckExplanationPart['explanation']['outcome']): string {
  switch (outcome.is) {
    case 'value':
      return outcome.shown.length <= 40 ? outcome.shown : `${outcome.shown.slice(0, 39)}…`;
    case 'missing':
      return 'missing';
    case 'failed':
      return 'failed';
    case 'skipped':
      return 'not evaluated';
  }
}
