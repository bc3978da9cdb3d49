import type { Labels, SeriesDescription } from '@/common/base/metric';
import { asLabelName, asMetricName } from './metric-labels';

export const EXPOSITION_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

interface Exposed {
  readonly series: Pick<SeriesDescription, 'metric' | 'labels' | 'kind' | 'help'>;
  readonly value: number;
}

/**
 * Writes Prometheus' text format using the PromQL names. On a collision the first sample wins.
 * Source: https://prometheus.io/docs/instrumenting/exposition_formats/
 */
export function writeExposition(samples: Iterable<Exposed>): string {
  const families = new Map<
    string,
    { readonly head: string; readonly lines: Map<string, number> }
  >();
  for (const { series, value } of samples) {
    const name = asMetricName(series.metric);
    const family = families.get(name) ?? { head: headOf(name, series), lines: new Map() };
    families.set(name, family);
    const written = name + labelsText(series.labels);
    if (!family.lines.has(written)) family.lines.set(written, value);
  }
  return [...families.values()]
    .map(({ head, lines }) => {
      return head + [...lines].map(([series, value]) => `${series} ${value}\n`).join('');
    })
    .join('');
}

function headOf(name: string, { kind, help }: Exposed['series']): string {
  return `# HELP ${name} ${help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n# TYPE ${name} ${kind}\n`;
}

function labelsText(labels: Labels): string {
  const pairs = Object.entries(labels).map(([label, value]) => {
    const escaped = value.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
    return `${asLabelName(label)}="${escaped}"`;
  });
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}
