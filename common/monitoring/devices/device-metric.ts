export const DEVICE_METRIC_PREFIX = 'snmp.';

/** Only the server has these metrics, so a check on a node cannot read them. */
export function isDeviceMetric({ metric }: { readonly metric: string }): boolean {
  return metric.startsWith(DEVICE_METRIC_PREFIX);
}
