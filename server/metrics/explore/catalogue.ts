import type { Labels, Unit } from '@/common/base/metric';
import type { CatalogueMetric, LabelValue, PathWord } from '@/common/metrics/explore';
import { asSegment, segmentsOfPath } from '@/common/metrics/graphite/metric-name';

/** Series of one metric with the same labels, on some nodes. */
export interface CatalogueRow {
  readonly metric: string;
  readonly labels: Labels;
  readonly path: string;
  readonly unit: string;
  readonly help: string;
  readonly nodes: number;
}

/** Longer lists, such as thousands of containers, are not useful. Other values can be typed. */
const LABEL_VALUES_MAX = 100;

interface Held extends Omit<CatalogueMetric, 'labels' | 'nodes' | 'series'> {
  readonly labels: Map<string, Map<string, LabelValue>>;
  nodes: number;
  series: number;
}

/** Accumulates metrics from batches of nodes. */
export class CatalogueBuilder {
  readonly #held = new Map<string, Held>();

  /** @param rows a batch; each node must appear in only one call */
  add(rows: readonly CatalogueRow[]): void {
    const nodesHere = new Map<string, number>();
    for (const row of rows) {
      const held = this.#metric(row);
      held.series += row.nodes;
      nodesHere.set(row.metric, Math.max(nodesHere.get(row.metric) ?? 0, row.nodes));
      for (const [label, value] of Object.entries(row.labels)) {
        const values = held.labels.get(label) ?? new Map<string, LabelValue>();
        held.labels.set(label, values);
        if (values.size < LABEL_VALUES_MAX) {
          values.set(value, { value, word: asSegment(value.toLowerCase()) });
        }
      }
    }
    for (const [metric, nodes] of nodesHere) (this.#held.get(metric) as Held).nodes += nodes;
  }

  finish(): CatalogueMetric[] {
    return [...this.#held.values()]
      .sort((a, b) => (a.metric < b.metric ? -1 : 1))
      .map(({ labels, ...rest }) => ({
        ...rest,
        labels: Object.fromEntries(
          [...labels].map(([name, values]) => [
            name,
            [...values.values()].sort((a, b) =>
              a.value.localeCompare(b.value, 'en', { numeric: true }),
            ),
          ]),
        ),
      }));
  }

  #metric({ metric, unit, help, path, labels }: CatalogueRow): Held {
    const known = this.#held.get(metric);
    if (known !== undefined) return known;
    const words = pathWords(metric, path, labels);
    const made: Held = {
      metric,
      unit: unit as Unit,
      help,
      words,
      labels: new Map(),
      nodes: 0,
      series: 0,
    };
    this.#held.set(metric, made);
    return made;
  }
}

/** Separates the metric's own path components from label values. */
function pathWords(metric: string, path: string, labels: Labels): PathWord[] {
  const own = metric.toLowerCase().split('.').map(asSegment);
  const labelList = Object.entries(labels).map(([label, value]) => ({
    label,
    word: asSegment(value.toLowerCase()),
  }));
  return segmentsOfPath(path, labels).map((word) => {
    if (word === own[0]) {
      own.shift();
      return word;
    }
    const index = labelList.findIndex((one) => one.word === word);
    const [found] = index < 0 ? [] : labelList.splice(index, 1);
    return found === undefined ? word : { label: found.label };
  });
}
