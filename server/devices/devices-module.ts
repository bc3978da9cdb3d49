import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { untilAborted } from '@/common/base/until-aborted';
import type { PollAttempt } from '@/common/monitoring/devices/device';
import type { SecretStore } from '@/server/access/secrets/secret-store';
import type { ProbingDeps } from '@/server/monitors/node-selector';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { DeviceCredentials } from './device-credentials';
import { DeviceJob } from './device-job';
import { DevicePoller } from './device-poller';
import { DeviceService, type DeviceServiceDeps } from './device-service';
import { listScheduledDevices, type ScheduledDevice } from './device-store';
import { PollRecorder, type PollRecorderDeps } from './poll-recorder';

interface DevicesModuleDeps
  extends ProbingDeps,
    PollRecorderDeps,
    Omit<DeviceServiceDeps, 'credentials' | 'poller' | 'wake'> {
  readonly log: Log;
  readonly secrets: SecretStore;
  readonly claims: Claims;
  readonly lifecycle: Lifecycle;
}

/** Devices without an agent, whose polls the server turns into reports. */
export function openDevicesModule(deps: DevicesModuleDeps): DeviceService {
  const { database } = deps;
  const credentials = new DeviceCredentials(deps.secrets);
  const poller = new DevicePoller(deps);
  const recorder = new PollRecorder(deps);
  const claim = deps.claims.claim('devices');

  async function attempt(device: ScheduledDevice): Promise<PollAttempt> {
    try {
      const revealed = await credentials.reveal(database, device);
      return await poller.poll(device.settings, revealed, device.nodeId);
    } catch (error) {
      if (!AppError.is(error) || error.code !== 'INVALID') throw error;
      return { outcome: 'error', error: error.message, polledBy: '' };
    }
  }

  const job = new DeviceJob({
    ...deps,
    claim,
    list: () => listScheduledDevices(database),
    async poll(device, signal) {
      const result = await untilAborted(attempt(device), signal);
      if (claim.isHeld) await recorder.record(device, result);
    },
  });
  void job.wake();
  const stop = new AbortController();
  void (async () => {
    for await (const events of deps.bus.follow(['poll'], stop.signal))
      job.expedite(events.flatMap(({ names }) => names));
  })();
  deps.lifecycle.onStop(() => {
    stop.abort();
    return job.stop();
  });
  return new DeviceService({ ...deps, credentials, poller, wake: () => job.wake() });
}
