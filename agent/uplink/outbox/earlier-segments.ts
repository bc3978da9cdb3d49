import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { DiskSegment } from './disk-segment';
import { epochsIn, removeEpochDirectory, segmentsIn } from './epoch-directory';
import type { Loss } from './loss';

/**
 * Opens the segments of earlier runs, oldest first. Damaged records are removed, so that they are
 * counted once. Unreadable files are logged and left alone.
 * @param current this run's epoch
 */
export function openEarlierSegments(
  directory: string,
  current: string,
  lose: (cause: string, loss: Loss) => void,
  log: Log,
): DiskSegment[] {
  const segments: DiskSegment[] = [];
  try {
    for (const epoch of epochsIn(directory)) {
      if (epoch === current) continue;
      const paths = segmentsIn(directory, epoch);
      for (const path of paths) segments.push(openSegment(epoch, path, lose));
      if (paths.length === 0) removeEpochDirectory(directory, epoch);
    }
  } catch (error) {
    const reason = messageOf(error);
    log.error('failed to read the outbox of earlier runs', { directory, reason });
  }
  return segments;
}

function openSegment(
  epoch: string,
  path: string,
  lose: (cause: string, loss: Loss) => void,
): DiskSegment {
  const { segment, damage } = DiskSegment.open(epoch, path);
  if (damage === null) return segment;
  lose(path, damage);
  segment.replace(segment.read());
  return segment;
}
