import type { Labels } from './vector';

/** Prefix of metrics from exporters or Prometheus. PromQL uses their original names. */
const FROM_PROMETHEUS = 'prometheus.metrics.';

/**
 * Converts to a valid Prometheus name: `cpustats.%user` becomes `cpustats_user`, and
 * `networktraffic.recv_bytes/s` becomes `networktraffic_recv_bytes_s`.
 */
export function asMetricName(metric: string): string {
  if (metric.startsWith(FROM_PROMETHEUS)) return metric.slice(FROM_PROMETHEUS.length);
  const name = metric.replaceAll(/[^a-zA-Z0-9_:]+/g, '_').replaceAll(/^_+|_+$/g, '');
  return /^\d/.test(name) || name === '' ? `_${name}` : name;
}

/** Converts a collector label. The server reserves `node`, so it becomes `exported_node`. */
export function asLabelName(label: string): string {
  const name = /^[a-zA-Z_]\w*$/.test(label) ? label : asMetricName(label).replaceAll(':', '_');
  return name === 'node' || name === '__name__' ? `exported_${name}` : name;
}

export function labelsOf(metric: string, node: string, own: Labels): Labels {
  const labels = new Map([
    ['__name__', asMetricName(metric)],
    ['node', node],
  ]);
  for (const [label, value] of Object.entries(own)) {
    let name = asLabelName(label);
    while (name !== label && (labels.has(name) || Object.hasOwn(own, name)))
      name = `exported_${name}`;
    labels.set(name, value);
  }
  return Object.fromEntries(labels);
}

/** A label as a query names it, followed by its converted name if that differs. */
export function labelSpellings(label: string): string[] {
  return /^[a-zA-Z_]\w*$/.test(label) ? [label] : [label, asLabelName(label)];
}
