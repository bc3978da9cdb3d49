import { percentile } from '../percentile';
import type { StoreKind } from './stores';

/**
 * Equivalent to a few minutes of dashboard use. The first ten queries on a fresh OpsBro process
 * take twice as long.
 */
const REPEATS = 41;
const HOUR_S = 3_600;

interface Question {
  readonly name: string;
  readonly promql: string;
  readonly influxql: string;
  readonly fromS: number;
  readonly stepS: number;
}

function questionsOf(endS: number): readonly Question[] {
  const within = (seconds: number) => `time > ${endS - seconds}s AND time <= ${endS}s`;
  return [
    {
      name: 'one series, 24 h',
      promql: 'cpu_user{host="h0000"}',
      influxql: `SELECT value FROM cpu_user WHERE host = 'h0000' AND ${within(24 * HOUR_S)}`,
      ...{ fromS: endS - 24 * HOUR_S + 10, stepS: 10 },
    },
    {
      name: '100 series, mean of 1 h',
      promql: 'avg_over_time(cpu_user{host=~"h00.."}[1h])',
      influxql: `SELECT mean(value) FROM cpu_user WHERE host =~ /h00../ AND ${within(HOUR_S)} GROUP BY host`,
      ...{ fromS: endS, stepS: 60 },
    },
    {
      name: 'sum over 1,000 series, 1 h by minute',
      promql: 'sum(avg_over_time(cpu_user[1m]))',
      influxql: `SELECT sum(mean) FROM (SELECT mean(value) FROM cpu_user WHERE ${within(HOUR_S)} GROUP BY time(1m), host) GROUP BY time(1m)`,
      ...{ fromS: endS - HOUR_S + 60, stepS: 60 },
    },
  ];
}

interface Place {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** End of a fully populated hour, in seconds since the epoch. */
  readonly endS: number;
}

/** @returns the median milliseconds per query */
export async function ask(
  language: StoreKind['language'],
  place: Place,
): Promise<Record<string, number>> {
  const took: Record<string, number> = {};
  for (const question of questionsOf(place.endS)) {
    took[question.name] = await time(language, question, place);
  }
  return took;
}

async function time(
  language: StoreKind['language'],
  { name, promql, influxql, fromS, stepS }: Question,
  { url, headers, endS }: Place,
): Promise<number> {
  const range = { query: promql, start: String(fromS), end: String(endS), step: String(stepS) };
  const words =
    language === 'promql' ? { ...range, nocache: '1' } : { db: 'b', epoch: 'ms', q: influxql };
  const times: number[] = [];
  for (let repeat = 0; repeat <= REPEATS; repeat += 1) {
    const askedMs = performance.now();
    const answer = await fetch(`${url}?${new URLSearchParams(words)}`, { headers });
    const text = await answer.text();
    if (!answer.ok || !/"values":\[\[/.test(text)) {
      throw new Error(`${name}: ${text.slice(0, 300)}`);
    }
    // Discard the warm-up run.
    if (repeat > 0) times.push(performance.now() - askedMs);
  }
  return percentile(times, 0.5);
}
