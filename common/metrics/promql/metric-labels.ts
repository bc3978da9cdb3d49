import type { Labels } from './vector';

/** Before what came from exporters, or from a Prometheus; there it is called as it was. */
const FROM_PROMETHEUS = 'prometheus.metrics.';

/**
 * A metric's name as Prometheus can have it: `cpustats.%user` is `cpustats_user`,
 * `networktraffic.recv_bytes/s` is `networktraffic_recv_bytes_s`.
 */
export function asMetricName(metric: string): string {
  if (metric.startsWith(FROM_PROMETHEUS)) return metric.slice(FROM_PROMETHEUS.length);
  const name = metric.replaceAll(/[^a-zA-Z0-9_:]+/g, '_').replaceAll(/^_+|_+$/g, '');
  return /^\d/.test(name) || name === '' ? `_${name}` : name;
}

/** A label of a collector; `node` is the server's own, so one that is called so is `exported_node`. */
export function asLabelName(label: string): string {
  const name = /^[a-zA-Z_]\w*$/.test(label) ? label : asMetricName(label).replaceAll(':', '_');
  return name === 'node' || name === '__name__' ? `exported_${name}` : name;
}

export function labelsOf(metric: string, node: string, own: Labels): Labels {
  const renamed = Object.entries(own).map(([label, value]) => [asLabelName(label), value]);
  return { __name__: asMetricName(metric), node, ...Object.fromEntries(renamed) };
}
