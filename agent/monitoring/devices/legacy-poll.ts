import type { PollResult } from '@/common/monitoring/devices/device-reading';
import { PORTS_CHECK } from '@/common/monitoring/devices/port-format';
import type { SnmpTarget } from '@/common/monitoring/devices/snmp-target';
import { type PollDeviceDeps, pollDevice } from './poll-device';

const DURATION_MS = 25_000;

/**
 * A server of version 0.2.0 waits less, rejects newer fields and takes absent rows for removed ones.
 * A failed profile is reported as empty, which makes its check unknown.
 */
export async function pollForOlderServer(
  target: SnmpTarget,
  deps: PollDeviceDeps,
): Promise<PollResult> {
  const result = await pollDevice(target, { ...deps, durationMs: DURATION_MS });
  if (result.outcome !== 'ok') return result;
  const { failures = [], omittedPorts, portThresholds: _thresholds, ...reading } = result.reading;
  const error = omittedPorts
    ? 'The device has too many interfaces for this server. Upgrade the server.'
    : failures.find(({ id }) => id === PORTS_CHECK.id)?.error;
  if (error !== undefined) return { outcome: 'error', error };
  const failed = failures.map(({ id }) => id);
  const profiles = reading.profiles
    .filter(({ id }) => !failed.includes(id))
    .map(({ expressions: _expressions, isCheck: _isCheck, ...profile }) => profile);
  const emptyProfiles = [...reading.emptyProfiles, ...failed];
  return { outcome: 'ok', reading: { ...reading, profiles, emptyProfiles } };
}
