import { type CheckCounts, PROBLEM_STATES, sumOfCounts } from '@/common/base/check-counts';
import { formatCount, NOT_KNOWN } from '@/common/base/format';
import { HEALTH_STATES, type HealthState } from '@/common/base/health';
import { StatusIcon, textClass } from './status';

interface CheckNumbersProps {
  readonly counts: CheckCounts;
  /** The node is not reporting, so its last results are not shown. */
  readonly isOld?: boolean;
  /** The states in which every check is handled. */
  readonly handled?: readonly HealthState[] | undefined;
}

/** Check counts by problem state, worst first, or the OK count if there are no problems. */
export function CheckNumbers({ counts, isOld = false, handled = [] }: CheckNumbersProps) {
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
        const look = { kind: HEALTH_STATES[state].kind, isMuted: handled.includes(state) };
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
