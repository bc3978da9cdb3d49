import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Unit } from '@/common/base/metric';
import type {
  Catalogue,
  CatalogueQuery,
  Explored,
  ExploredTarget,
  ExploreQuery,
} from '@/common/metrics/explore';
import { asSegment } from '@/common/metrics/graphite/metric-name';
import { parseTarget } from '@/common/metrics/graphite/parse-target';
import type { TimeSeries } from '@/common/metrics/graphite/time-series';
import { unitOfTarget } from '@/common/metrics/graphite/unit-of-target';
import type { LabelledSeries } from '@/common/metrics/promql/query-source';
import { isPromql } from '@/common/metrics/target-language';
import { TARGETS_MAX } from '@/common/metrics/target-limit';
import type { Database } from '@/server/db/database';
import type { FetchWatch, GraphiteService } from '../graphite/graphite-service';
import { readNodeNames } from '../graphite/source-name-queries';
import type { PrometheusService } from '../prometheus/prometheus-service';
import { liveDayOf } from '../storage/live-day';
import { findCatalogueRows } from '../storage/series-queries';
import { CatalogueBuilder } from './catalogue';
import { exploredRange, type FittedLine } from './explored-range';
import { readSelectedNodes } from './node-selection-queries';
import { promqlLines, unitOfPromql } from './promql-lines';

export interface ExploreServiceDeps {
  readonly database: Database;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly graphite: Pick<GraphiteService, 'session'>;
  readonly prometheus: Pick<PrometheusService, 'forRequest'>;
}

/** More lines are unreadable, so charts show the highest and a total count. */
const LINES_MAX = 24;
const LISTED_NODES_MAX = 100;

/** Limits how long the embedded database is blocked. */
const NODES_AT_ONCE = 50;
const NODES_READ_MAX = 2_000;

export type ExploreService = ReturnType<typeof createExploreService>;

/** Metric queries across nodes. */
export function createExploreService({
  database,
  graphite,
  prometheus,
  clock,
}: ExploreServiceDeps) {
  return {
    /**
     * The metrics of the selected nodes.
     * @throws {AppError} INVALID for an invalid group expression
     */
    async catalogue({ sinceMs = clock.wallMs(), ...choice }: CatalogueQuery): Promise<Catalogue> {
      const liveDay = liveDayOf(sinceMs, clock.wallMs());
      const nodeIds = await readSelectedNodes(database, choice);
      const read = nodeIds.slice(0, NODES_READ_MAX);
      const builder = new CatalogueBuilder();
      for (let start = 0; start < read.length; start += NODES_AT_ONCE) {
        const rows = await findCatalogueRows(
          database,
          read.slice(start, start + NODES_AT_ONCE),
          liveDay,
        );
        builder.add(rows);
      }
      return { metrics: builder.finish(), nodes: nodeIds.length, nodesRead: read.length };
    },

    /**
     * The targets' lines in common buckets, with an error per failed target.
     * @throws {AppError} INVALID for an invalid group expression
     */
    async chart(query: ExploreQuery, signal?: AbortSignal): Promise<Explored> {
      const { targets, fromMs, toMs, points, ...choice } = query;
      const isAll = choice.group.trim() === '' && choice.nodeId === '';
      const selected = isAll ? undefined : new Set(await readSelectedNodes(database, choice));
      const found = new FoundNodes(selected);
      const render = graphite.session(found);
      // Graphite's start is exclusive, while this range includes its first step.
      const range = { fromSeconds: Math.floor(fromMs / 1_000) - 1, untilSeconds: toMs / 1_000 };
      const lines: TargetLine[] = [];
      const explored: ExploredTarget[] = [];
      const filter = targets.some(isPromql) ? await found.seriesFilter(database) : undefined;
      for (const [target, text] of targets.slice(0, TARGETS_MAX).entries()) {
        const source = prometheus.forRequest(signal, filter);
        const answer = await answerTo(() =>
          isPromql(text) ? promqlLines(source, text, query, clock.wallMs()) : render(text, range),
        );
        const warnings = [...source.warnings];
        explored.push({
          problem: answer.problem,
          found: answer.series.length,
          ...(warnings.length > 0 && { warnings }),
        });
        if (answer.problem !== null) continue;
        const unit = unitOf(text, found.takeUnit());
        lines.push(...highest(answer.series).map((series) => ({ series, unit, target })));
      }
      return {
        ...exploredRange(lines, { fromMs, toMs, points }),
        targets: explored,
        targetOf: lines.map(({ target }) => target),
        nodeIds: await idsOf(database, found.names),
      };
    },
  };
}

function unitOf(text: string, read: Unit | undefined): Unit {
  return isPromql(text) ? unitOfPromql(text, read) : unitOfTarget(parseTarget(text), read);
}

interface TargetLine extends FittedLine {
  readonly target: number;
}

/** Tracks the nodes and units of a request's metrics. */
class FoundNodes implements FetchWatch {
  readonly names = new Set<string>();
  readonly #selected: ReadonlySet<string> | undefined;
  readonly #units = new Set<Unit>();

  constructor(selected: ReadonlySet<string> | undefined) {
    this.#selected = selected;
  }

  isSelected(nodeId: string): boolean {
    return this.#selected?.has(nodeId) ?? true;
  }

  onFound(metrics: Parameters<FetchWatch['onFound']>[0]): void {
    for (const { name, source } of metrics) {
      this.#units.add(source.unit);
      if (this.names.size < LISTED_NODES_MAX) this.names.add(name.split('.', 1)[0] ?? '');
    }
  }

  /** Selects and tracks PromQL series, which name their node in a label. */
  async seriesFilter(database: Database): Promise<(series: LabelledSeries) => boolean> {
    const ids = new Map((await readNodeNames(database, String)).map(({ id, name }) => [name, id]));
    return ({ labels: { node = '' }, unit }) => {
      if (!this.isSelected(ids.get(node) ?? '')) return false;
      this.#units.add(unit);
      if (this.names.size < LISTED_NODES_MAX) this.names.add(asSegment(node));
      return true;
    };
  }

  /** The unit of the metrics since the last call; undefined if they differ. */
  takeUnit(): Unit | undefined {
    const [unit, other] = this.#units;
    this.#units.clear();
    return other === undefined ? unit : undefined;
  }
}

/** An invalid target does not affect the others. */
async function answerTo(render: () => Promise<readonly TimeSeries[]>) {
  try {
    return { series: await render(), problem: null };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { series: [], problem: problemOf(error.message) };
  }
}

/** Each call has one target, so its number is omitted. */
function problemOf(message: string): string {
  return message.replace(/^Target 1: /, '').replace(/^Target 1, character/, 'At character');
}

/** Preserves the input order. */
function highest(found: readonly TimeSeries[]): readonly TimeSeries[] {
  if (found.length <= LINES_MAX) return found;
  const peaks = new Map(found.map((series) => [series, peak(series)]));
  const peakOf = (series: TimeSeries) => peaks.get(series) ?? -Infinity;
  const kept = new Set(found.toSorted((a, b) => peakOf(b) - peakOf(a)).slice(0, LINES_MAX));
  return found.filter((series) => kept.has(series));
}

function peak({ values }: TimeSeries): number {
  let most = Number.NEGATIVE_INFINITY;
  for (const value of values) if (value !== null && value > most) most = value;
  return most;
}

async function idsOf(database: Database, names: ReadonlySet<string>): Promise<string[]> {
  if (names.size === 0) return [];
  const nodes = await readNodeNames(database, asSegment);
  return nodes.filter(({ name }) => names.has(name)).map(({ id }) => id);
}
