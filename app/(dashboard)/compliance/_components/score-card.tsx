import { Card } from '@/app/_components/ui/card';
import { RuleBar } from '@/app/_components/ui/rule-status';
import { formatCount, formatValue } from '@/common/base/format';
import {
  type DayScore,
  type RuleCounts,
  SCORE_DAYS,
  scoreOf,
  scorePercent,
} from '@/common/compliance/compliance-view';
import { ScoreLine } from './score-line';

interface ScoreCardProps {
  readonly counts: RuleCounts;
  readonly days: readonly DayScore[];
  /** Empty for all nodes. */
  readonly group: string;
}

/** The current compliance score and its trend. */
export function ScoreCard({ counts, days, group }: ScoreCardProps) {
  const score = scoreOf(counts);
  const percent = scorePercent(score);
  return (
    <Card title="Score" note="share of results that pass, excluding waivers">
      <div className="grid items-center gap-x-8 gap-y-4 sm:grid-cols-[auto_1fr]">
        <div>
          <p className="text-title font-medium">{formatValue(percent, 'percent')}</p>
          <p className="text-small text-ink-3">
            {formatCount(score.kept)} of {formatCount(score.counted)}{' '}
            {group === '' ? 'on all nodes' : `in ${group}`}
          </p>
        </div>
        <div className="min-w-0">
          <ScoreLine days={days} label={`Score over ${SCORE_DAYS} days`} />
          {days.length > 1 && (
            <p className="flex justify-between text-small text-ink-3">
              <span>{SCORE_DAYS} days ago</span>
              <span>today</span>
            </p>
          )}
        </div>
      </div>
      <RuleBar counts={counts} hasLegend className="mt-3" />
    </Card>
  );
}
