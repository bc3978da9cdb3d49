import { MONITOR_PACK, monitorNameOf } from '@/common/monitoring/monitor-path';

/** Whether file lists show a deployed file. Monitors have their own page. */
export function isListed(path: string): boolean {
  return monitorNameOf(path) === undefined && path !== `${MONITOR_PACK}/pack.yaml`;
}
