import { parseAsIndex, parseAsString, parseAsStringLiteral } from 'nuqs/server';
import { MONITOR_FILTERS } from '@/common/monitoring/monitor-view';

/** The list's filter in the URL. */
export const MONITOR_PARAMS = {
  query: parseAsString.withDefault(''),
  tag: parseAsString.withDefault(''),
  status: parseAsStringLiteral(MONITOR_FILTERS),
  page: parseAsIndex.withDefault(0),
};
