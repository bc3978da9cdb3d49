import type { Log } from '@/common/base/log';
import type { ReportSink } from './report-sink';

const nothing = () => undefined;

/** For commands that run agent components and print the same information themselves. */
export const NO_LOG: Log = {
  debug: nothing,
  info: nothing,
  warn: nothing,
  error: nothing,
  part: () => NO_LOG,
};

export const NOWHERE: ReportSink = {
  samples: nothing,
  status: nothing,
  facts: nothing,
  event: nothing,
};
