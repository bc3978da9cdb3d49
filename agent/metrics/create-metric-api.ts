import { z } from 'zod';
import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { SeriesDescription } from '@/common/base/metric';
import { fetchBy, hasSource } from '@/common/metrics/graphite/fetch-metrics';
import { type GraphiteSource, handleGraphiteRequest } from '@/common/metrics/graphite/http-api';
import { asSegment } from '@/common/metrics/graphite/metric-name';
import { parseTime, TIME_FORM } from '@/common/metrics/graphite/parse-time';
import { renderTargets } from '@/common/metrics/graphite/render';
import { StepReader } from '@/common/metrics/graphite/step-reader';
import { BY_TAG } from '@/common/metrics/graphite/tag-expression';
import { createTaggedMetrics, findByTags } from '@/common/metrics/graphite/tagged-metrics';
import type { SeriesIndex } from '@/common/metrics/promql/query-source';
import { HOUR_MS } from '@/common/metrics/series/roll-up';
import { rollUpColumns } from '@/common/metrics/series/week-roll-ups';
import { indexOf } from './local-index';
import { findLocal, localNames } from './local-names';
import type { ListItem, LocalMetric, MetricApi, MetricApiDeps } from './metric-api';

const PUT_FORM =
  '{"name": "shop.orders", "value": 3} as the body: the name needs at least two dot-separated segments of letters, digits, _ and -';

const put = z.strictObject({
  name: z
    .string()
    .max(200)
    .regex(/^[\w-]+(?:\.[\w-]+)+$/),
  value: z.number(),
  atMs: z.number().int().min(0).optional(),
});

/** Serves metric queries from the local store. */
export function createMetricApi(deps: MetricApiDeps): MetricApi {
  const { store, clock, sink } = deps;
  const names = () => localNames(deps.node(), store.series());
  const graphite = localGraphite(deps);

  return {
    list: (start) =>
      names()
        .filter(({ name }) => name.startsWith(start))
        .map(described),
    below: (key) =>
      itemsBelow(
        key,
        names().map(({ name }) => name),
      ),

    async dump(name, given) {
      const found = names().find((metric) => metric.name === name);
      if (found === undefined) {
        throw new AppError(
          'NOT_FOUND',
          `Metric ${name.slice(0, 200)} not found; see opsbro ts list.`,
        );
      }
      const { id } = found;
      const [fromMs, untilMs] = rangeOf(given, clock.wallMs());
      const samples = (await store.samples([id], fromMs, untilMs)).get(id);
      const hours = (await store.hours([id], fromMs, untilMs)).get(id);
      const values = samples?.values ?? [];
      return {
        ...described(found),
        samples: Array.from(samples?.times ?? [], (time, at) => [time, values[at] as number]),
        hours: hours ?? [],
      };
    },

    put(body) {
      const { data } = put.safeParse(body);
      if (data === undefined) throw new AppError('INVALID', `Expected ${PUT_FORM}.`);
      const { name, value, atMs = clock.wallMs() } = data;
      const [first = ''] = name.split('.');
      if (deps.isCollector(first)) {
        throw new AppError('INVALID', `${first} is a collector: use another prefix for ${name}.`);
      }
      sink.samples(clock.wallMs(), [{ series: putSeries(name), value, atMs }]);
      return `${asSegment(deps.node())}.${name}`;
    },

    graphite: (path, given) => handleGraphiteRequest(graphite, path, given, clock.wallMs()),

    async prometheus(path, given) {
      const { handleLocalPrometheus } = await import('./local-prometheus');
      return handleLocalPrometheus(deps, path, given);
    },
  };
}

function localGraphite({ store, clock, node }: MetricApiDeps): GraphiteSource {
  const find = async (pattern: string) => findLocal(node(), store.series(), pattern);
  const index: Pick<SeriesIndex, 'find' | 'labels' | 'values'> = {
    find: (...asked) => indexOf(node(), store.series()).find(...asked),
    labels: (...asked) => indexOf(node(), store.series()).labels(...asked),
    values: (...asked) => indexOf(node(), store.series()).values(...asked),
  };
  return {
    find,
    tags: (sinceMs) => createTaggedMetrics(index, sinceMs),
    render(targets, range) {
      const reader = new StepReader({
        clock,
        beginMs: () => clock.wallMs() - DAY_MS,
        samples: (ids, fromMs, toMs) => store.samples(ids, fromMs, toMs),
        async hours(ids, first, end) {
          const found = await store.hours(ids, first * HOUR_MS, end * HOUR_MS);
          return [...found].map(([seriesId, hours]) => ({
            seriesId,
            rollUps: rollUpColumns(hours),
          }));
        },
      });
      const sampled = async (pattern: string) =>
        pattern.startsWith(BY_TAG)
          ? await findByTags(index, pattern, 0)
          : (await find(pattern)).filter(hasSource);
      return renderTargets(targets, range, fetchBy(sampled, reader));
    },
  };
}

function described({ name, series }: { name: string; series: SeriesDescription }): LocalMetric {
  const { unit, kind, help, metric, labels, path } = series;
  return { name, unit, kind, help, metric, labels, path };
}

function rangeOf(given: URLSearchParams, nowMs: number): [fromMs: number, untilMs: number] {
  const [from, until] = [given.get('from') ?? '-1d', given.get('until') ?? 'now'].map((text) => {
    const seconds = parseTime(text, nowMs / 1_000);
    if (seconds !== undefined) return seconds * 1_000;
    throw new AppError('INVALID', `Expected from and until to be ${TIME_FORM}.`);
  }) as [number, number];
  return [from, until + 1];
}

function putSeries(name: string): SeriesDescription {
  const help = 'Recorded with opsbro ts put.';
  return { metric: name, labels: {}, path: name, unit: 'count', kind: 'gauge', help };
}

/** As in the original's tree: each segment once, with its descendants as a folder. */
function itemsBelow(key: string, names: readonly string[]): ListItem[] {
  const start = key === '' ? '' : `${key}.`;
  const items = new Map<string, ListItem>();
  for (const name of names) {
    if (!name.startsWith(start)) continue;
    const [title = '', ...rest] = name.slice(start.length).split('.');
    const folder = rest.length > 0;
    items.set(`${title} ${folder}`, { title, key: start + title, folder, lazy: folder });
  }
  return [...items.values()];
}
