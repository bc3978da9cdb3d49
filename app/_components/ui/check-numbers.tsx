import { type CheckCounts, PROBLEM_STATES, sumOfCounts } from '@/common/base/check-counts';
import { formatCount, NOT_KNOWN } from '@/common/base/format';
import { byHealth, HEALTH_STATES, type Health } from '@/common/base/health';
import { StatusIcon, textClass } from './status';

interface CheckNumbersProps {
  readonly counts: CheckCounts;
  /** The node is not reporting, so its last results are not shown. */
  readonly isOld?: boolean;
  /** The node's health. Checks in a worse state are handled. */
  readonly health?: Health;
}

/** Check counts by problem state, worst first, or the OK count if there are no problems. */
export function CheckNumbers({ counts, isOld = false, health }: CheckNumbersProps) {
  const problems = PROBLEM_STATES.filter((state) => counts[state] > 0);
  if (isOld || sumOfCounts(counts) === 0) return <span className="text-ink-3">{NOT_KNOWN}</span>;
  if (problems.length === 0) {
    const pending = counts.pending > 0 ? `, ${counts.pending} pending` : '';
    return (
      <span className="whitespace-nowrap text-ink-3">{`${formatCount(counts.ok)} OK${pending}`}</span>
    );
  }
  return (
    <span className="inline-flex items-center gap-2 whitespace-nowrap">
      {problems.map((state) => {
        const isMuted = health !== undefined && byHealth({ state, handling: null }, health) < 0;
        const look = { kind: HEALTH_STATES[state].kind, isMuted };
        return (
          <span key={state} className={`inline-flex items-center gap-1 ${textClass(look)}`}>
            <StatusIcon {...look} label={HEALTH_STATES[state].word} className="size-3.5" />
            {formatCount(counts[state])}
          </span>
        );
      })}
      {/* Until its first run, a check is pending even if it does not apply. */}
      <span className="text-small text-ink-3">
        of {formatCount(sumOfCounts(counts) - counts.pending)}
      </span>
    </span>
  );
}
