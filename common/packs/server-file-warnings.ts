import { monitorWarnings } from '@/common/monitoring/monitor';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import { monitorNameOf } from '@/common/monitoring/monitor-path';
import type { PackFileChange } from './pack-revision';

/** Warnings for a valid file that only the server reads. The pack loader reports the others. */
export function serverFileWarnings({ path, text }: PackFileChange): string[] {
  if (text === null || !path.endsWith('.yaml') || monitorNameOf(path) === undefined) return [];
  return monitorWarnings(parseMonitorFile(path, text)).map((warning) => `${path}: ${warning}`);
}
