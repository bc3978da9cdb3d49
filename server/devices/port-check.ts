import type { ResultState } from '@/common/base/check-state';
import { MINUTE_MS } from '@/common/base/duration';
import { formatNumber } from '@/common/base/format';
import type { PortThresholds } from '@/common/monitoring/devices/device-reading';
import { formatPortSpeed, PORTS_CHECK } from '@/common/monitoring/devices/port-format';
import { usagePercent } from '@/common/monitoring/devices/port-speed';
import { isSameItem } from '@/common/monitoring/item-name';
import type { ItemResult, MeasuredCheck } from './advance-check';
import type { TrackedPort } from './device-memory';

/** For agents that send none. */
const DEFAULTS: PortThresholds = { port: '', isEnabled: true, errorsPerSecond: 1, usagePercent: 0 };

/** Describes the warnings below, so that the threshold editor finds their parameters. */
const EXPRESSIONS = [
  {
    key: 'warning_if',
    text: '0 < {{parameters.port_errors_warning}} <= {{item.errors_per_second}} or 0 < {{parameters.port_usage_warning}} <= {{item.usage_percent}}',
  },
];

/** Links and stack members take a while to come up after a restart. */
const RESTART_GRACE_MS = 5 * MINUTE_MS;

const PROBLEMS: Partial<Record<TrackedPort['status'], readonly [ResultState, string]>> = {
  down: ['critical', 'is down'],
  missing: ['critical', 'is no longer present'],
  disabled: ['warning', 'is disabled'],
  dormant: ['warning', 'is dormant'],
  unknown: ['unknown', 'has an unknown status'],
};

/** @param sinceRestartMs Infinity if no restart was observed */
export function portCheck(
  ports: readonly TrackedPort[],
  thresholds: readonly PortThresholds[],
  sinceRestartMs: number,
): MeasuredCheck {
  const isStarting = sinceRestartMs < RESTART_GRACE_MS;
  const thresholdsOf = ({ name }: TrackedPort) =>
    thresholds.findLast(({ port }) => port === '' || isSameItem(port, name)) ?? DEFAULTS;
  return {
    id: PORTS_CHECK.id,
    level: 'core',
    path: '',
    summary: 'Status, speed, errors and usage of each watched port',
    expressions: EXPRESSIONS,
    attempts: 1,
    emptyOutput: 'no port is watched',
    items: ports
      .filter((port) => port.isWatched && thresholdsOf(port).isEnabled)
      .map((port) => ({ ...resultOf(port, thresholdsOf(port)), isDeferred: isStarting })),
  };
}

function resultOf(port: TrackedPort, thresholds: PortThresholds): ItemResult {
  const { name, alias, status, speedMbps, expectedMbps } = port;
  const result = (state: ResultState, text: string, attempts = 1): ItemResult => ({
    name,
    state,
    output: `port ${name}${alias === '' || alias === name ? '' : ` (${alias})`} ${text}`,
    holds: false,
    attempts,
  });
  const problem = PROBLEMS[status];
  if (problem !== undefined) return result(...problem);
  if (speedMbps !== null && expectedMbps !== null && speedMbps < expectedMbps) {
    const [found, expected] = [speedMbps, expectedMbps].map(formatPortSpeed);
    return result('warning', `runs at ${found} instead of ${expected}`, 2);
  }
  const [errors, usage] = [errorsOf(port), usageOf(port)];
  if (isReached(errors, thresholds.errorsPerSecond))
    return result('warning', `has ${formatNumber(errors, 1)} errors per second`, 2);
  if (isReached(usage, thresholds.usagePercent))
    return result('warning', `is at ${formatNumber(usage, 1)} % of its speed`, 2);
  const lacksErrors = errors === null || (port.inErrors === null && port.counters[2] !== null);
  const unmeasured = [
    lacksErrors && thresholds.errorsPerSecond > 0 && ' errors per second$',
    usage === null && thresholds.usagePercent > 0 && ' % of its speed$',
    speedMbps === null && expectedMbps !== null && ' instead of .*bit/s$',
  ].filter(Boolean);
  const keeps = new RegExp(unmeasured.join('|'));
  return { ...result('ok', 'is up'), ...(unmeasured.length > 0 && { keeps }) };
}

function isReached(value: number | null, threshold: number): value is number {
  return value !== null && threshold > 0 && value >= threshold;
}

function errorsOf({ inErrors, outErrors }: TrackedPort): number | null {
  return inErrors === null && outErrors === null ? null : (inErrors ?? 0) + (outErrors ?? 0);
}

/** Of the busier direction. */
function usageOf({ inBytes, outBytes, speedMbps }: TrackedPort): number | null {
  if (inBytes === null || outBytes === null) return null;
  return usagePercent(Math.max(inBytes, outBytes), speedMbps);
}
