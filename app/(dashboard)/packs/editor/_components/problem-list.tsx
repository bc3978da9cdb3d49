import type { ReactElement } from 'react';
import { StatusIcon } from '@/app/_components/ui/status';
import type { Validation } from './use-validation';

interface ProblemListProps {
  readonly validation: Validation;
  readonly onOpen: (path: string, line: number) => void;
}

/** The errors and warnings of all files in the draft. */
export function ProblemList({ validation, onOpen }: ProblemListProps): ReactElement {
  return (
    <div role="status" aria-label="Problems" className="[overflow-wrap:anywhere]">
      <ul className="flex flex-col gap-1">
        {validation.problems.map(({ path, line, severity, message }) => (
          <li key={`${path} ${line} ${message}`} className="flex items-start gap-2">
            <StatusIcon
              kind={severity === 'error' ? 'critical' : 'warning'}
              label={severity}
              className="mt-0.5"
            />
            <span>
              {path !== '' && (
                <button
                  type="button"
                  className="mr-2 text-left font-mono text-accent underline"
                  onClick={() => onOpen(path, line)}
                >
                  {path}:{line}
                </button>
              )}
              {message}
            </span>
          </li>
        ))}
      </ul>
      <p className="text-small text-ink-3">{validation.status}</p>
    </div>
  );
}
