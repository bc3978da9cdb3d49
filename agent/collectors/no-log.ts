import type { Log } from '@/common/base/log';
import type { ReportSink } from './report-sink';

const nothing = () => undefined;

/** Of a command that runs parts of an agent: what a log would say is in what it prints. */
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
