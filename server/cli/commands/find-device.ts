import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { DeviceRow } from '@/common/monitoring/devices/device';

export const deviceArgument = z.string().describe('Device name or ID.');

export function findDevice(devices: readonly DeviceRow[], wanted: string): DeviceRow {
  const [found, other] = devices.filter(
    ({ nodeId, name }) => nodeId === wanted || name.toLowerCase() === wanted.toLowerCase(),
  );
  if (found === undefined) throw new AppError('NOT_FOUND', `Device ${wanted} not found.`);
  if (other === undefined) return found;
  throw new AppError(
    'INVALID',
    `Several devices are named ${wanted}. Use an ID, such as ${found.nodeId} or ${other.nodeId}.`,
  );
}
