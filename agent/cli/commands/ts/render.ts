import { z } from 'zod';
import type { RenderedSeries } from '@/agent/api/local/local-client';
import { defineCommand } from '../../define-command';
import { sparkText } from '../../format/spark-text';
import { jsonOption } from '../../json-option';
import { rangeOptions } from '../../range-options';

/** The width left beside a name and four numbers. */
const POINTS = 48;

export default defineCommand({
  path: 'ts render',
  summary: 'Draw local metrics, with optional Graphite functions.',
  options: {
    ...rangeOptions,
    points: z.coerce
      .number()
      .int()
      .min(1)
      .max(10_000)
      .default(POINTS)
      .describe('Maximum points per series.'),
    json: jsonOption,
  },
  arguments: {
    target: z
      .string()
      .describe('Target, such as "*.cpustats.*" or "movingAverage(*.load.load1, \'10min\')".'),
  },
  async run({ options, arguments: { target }, agent, out }) {
    const { from, until, points, json } = options;
    const found = await (await agent()).metrics.render([target], { from, until }, points);
    if (json) {
      out.json(found);
    } else if (found.length > 0) {
      const numbers = ['min', 'mean', 'max', 'last'].map(
        (title) => ({ title, align: 'right' }) as const,
      );
      await out.table({
        columns: [{ title: 'metric' }, { title: `${from} to ${until}` }, ...numbers],
        rows: found.map(rowOf),
      });
    } else {
      out.error(`Metric ${target} not found; see opsbro ts list.`);
    }
    return found.length > 0 ? 0 : 1;
  },
});

function rowOf({ target, datapoints }: RenderedSeries): string[] {
  const values = datapoints.map(([value]) => value);
  const known = values.filter((value) => value !== null);
  if (known.length === 0) return [target, '', '—', '—', '—', '—'];
  const mean = known.reduce((sum, value) => sum + value, 0) / known.length;
  const numbers = [Math.min(...known), mean, Math.max(...known), known.at(-1) ?? 0];
  return [target, sparkText(values), ...numbers.map(numberText)];
}

/** Rounded for comparison. The JSON output has full precision. */
function numberText(value: number): string {
  return String(Number(value.toPrecision(5)));
}
