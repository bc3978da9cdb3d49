import { Sparkline } from '@/app/_components/ui/sparkline';
import { type DayScore, SCORE_DAYS, scorePercent } from '@/common/compliance/compliance-view';

interface ScoreLineProps {
  readonly days: readonly DayScore[];
  readonly label: string;
}

/** The last 90 days. Days without data are gaps. */
export function ScoreLine({ days, label }: ScoreLineProps) {
  if (days.length < 2) return <p className="text-small text-ink-3">No trend yet</p>;
  const last = days.at(-1)?.day ?? 0;
  const byDay = new Map(days.map((score) => [score.day, scorePercent(score)]));
  const values = Array.from(
    { length: SCORE_DAYS },
    (_, at) => byDay.get(last - SCORE_DAYS + 1 + at) ?? null,
  );
  const first = values.find((value) => value !== null);
  const now = values.at(-1);
  return <Sparkline values={values} valueMax={100} label={`${label}: from ${first} to ${now} %`} />;
}
