import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { ThresholdService } from '@/server/packs/forms/threshold-service';
import type { Actor } from '@/server/platform/actor';
import { findDevice } from './device-store';

type RemoveNode = (nodeId: string, by: Actor) => Promise<void>;

interface CleanupDeps {
  readonly database: Database;
  readonly log: Log;
  readonly thresholds: Pick<ThresholdService, 'removeNode'>;
}

/** Also removes a device's thresholds. Its ID is random, so they could never apply again. */
export function withThresholdCleanup(
  { database, log, thresholds }: CleanupDeps,
  remove: RemoveNode,
): RemoveNode {
  return async (id, by) => {
    const device = await findDevice(database, id);
    await remove(id, by);
    if (device === undefined) return;
    // The device is gone either way, and the threshold dialog flags what remains.
    await thresholds.removeNode({ id, name: device.name }, by).catch((error: unknown) => {
      log.warn('failed to remove the thresholds of a device', {
        device: device.name,
        reason: messageOf(error),
      });
    });
  };
}
