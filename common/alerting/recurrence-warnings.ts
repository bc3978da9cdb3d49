import { calendarTime } from '@/common/base/read-time';
import { timeZoneWarnings } from '@/common/base/time-zone';
import type { SilenceEdit } from './silence';

/** Probable mistakes with which a recurrence still runs. */
export function recurrenceWarnings(recurrence: SilenceEdit['recurrence'] | undefined): string[] {
  const until = /UNTIL=(\d{4})(\d\d)(\d\d)(?:T(\d\d)(\d\d)(\d\d))?/i.exec(recurrence?.rule ?? '');
  const problem = until && calendarTime(until.slice(1).map((part) => Number(part ?? 0))).problem;
  return [
    ...timeZoneWarnings(recurrence?.timeZone),
    ...(problem ? [`Invalid ${until[0]}: ${problem}.`] : []),
  ];
}
