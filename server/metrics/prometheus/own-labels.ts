import { asMetricName, labelsOf } from '@/common/metrics/promql/metric-labels';
import type { Labels } from '@/common/metrics/promql/vector';
import type { NodeName } from '../graphite/source-name-queries';
import { RULE_SOURCE } from './rule-source';

/** Ends the source ID of samples written with `honor_labels`, which are separate series. */
export const HONOR_SUFFIX = '/honor';

/** Whether the `node` label of a source's series is their own, rather than the source's name. */
export function keepsNodeLabel(sourceId: string): boolean {
  return sourceId === RULE_SOURCE.id || sourceId.endsWith(HONOR_SUFFIX);
}

/** The labels that PromQL sees. */
export function queryLabels(metric: string, source: NodeName, own: Labels): Labels {
  if (source.id === RULE_SOURCE.id) return { __name__: asMetricName(metric), ...own };
  if (!keepsNodeLabel(source.id)) return labelsOf(metric, source.name, own);
  const { node, ...others } = own;
  const { node: _source, ...labels } = labelsOf(metric, source.name, others);
  return { ...labels, ...(node !== undefined && { node }), opsbro_source: source.name };
}
