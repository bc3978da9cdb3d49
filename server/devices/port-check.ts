import type { ResultState } from '@/common/base/check-state';
import { MINUTE_MS } from '@/common/base/duration';
import { formatNumber } from '@/common/base/format';
import { formatPortSpeed } from '@/common/monitoring/devices/port-format';
import type { ItemResult, MeasuredCheck } from './advance-check';
import type { TrackedPort } from './device-memory';

const ERRORS_PER_SECOND_MAX = 1;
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
export function portCheck(ports: readonly TrackedPort[], sinceRestartMs: number): MeasuredCheck {
  const isStarting = sinceRestartMs < RESTART_GRACE_MS;
  return {
    id: 'snmp.ports',
    level: 'core',
    path: '',
    summary: 'Status, speed and errors of each watched port',
    attempts: 1,
    emptyOutput: 'no port is watched',
    items: ports
      .filter(({ isWatched }) => isWatched)
      .map((port) => ({ ...resultOf(port), isDeferred: isStarting })),
  };
}

function resultOf(port: TrackedPort): ItemResult {
  const { name, alias, status, speedMbps, expectedMbps, inErrors, outErrors } = port;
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
  const errors = (inErrors ?? 0) + (outErrors ?? 0);
  if (errors >= ERRORS_PER_SECOND_MAX)
    return result('warning', `has ${formatNumber(errors, 1)} errors per second`, 2);
  const lacksRate = inErrors === null && port.counters[2] !== null;
  return { ...result('ok', 'is up'), ...(lacksRate && { keeps: / errors per second$/ }) };
}
