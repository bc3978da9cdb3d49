import { parseAsIndex, parseAsString, parseAsStringLiteral } from 'nuqs/server';
import { MONITOR_LABELS } from '@/common/monitoring/monitor-view';

/** The list's filter in the URL. */
export const MONITOR_PARAMS = {
  query: parseAsString.withDefault(''),
  tag: parseAsString.withDefault(''),
  label: parseAsStringLiteral(MONITOR_LABELS),
  page: parseAsIndex.withDefault(0),
};
export const MONITOR_URL_KEYS = { urlKeys: { label: 'status' } };
