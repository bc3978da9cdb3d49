import { MONITOR_SOURCE } from '@/common/monitoring/monitor-view';
import { sourceIdOf } from './graphite/lines/resolve-lines';
import { RULE_SOURCE } from './prometheus/rule-source';

/** Whether the text is the ID of a sample source, regardless of whether that has samples yet. */
export function isFixedSourceId(text: string): boolean {
  return text === MONITOR_SOURCE || text === RULE_SOURCE.id || text.startsWith(sourceIdOf(''));
}
