import { MINUTE_MS } from '@/common/base/duration';
import { isMisreadTimeZone, localTimeZone, timeZoneProblem } from '@/common/base/time-zone';
import { wallTimeOf } from '@/common/base/zoned-time';
import { definePackFunction } from '@/common/expression/pack-function';

const DAY_MINUTES = 24 * 60;

/** For checks and rules that depend on the time of day: `within_hours('22:00', '06:00')`. */
export default definePackFunction({
  name: 'within_hours',
  group: 'time',
  summary:
    'Whether the current time is within a range. Spans midnight if the end is before the start.',
  parameters: [
    { name: 'first', kind: 'text', help: 'Start time, inclusive, such as 22:00.' },
    { name: 'last', kind: 'text', help: 'End time, exclusive, such as 06:00.' },
    {
      name: 'zone',
      kind: 'text',
      default: '',
      help: 'Time zone, such as Europe/Paris. Defaults to the host time zone.',
    },
  ],
  returns: 'True or False',
  examples: [
    ["within_hours('00:00', '24:00')", 'True'],
    ["within_hours('12:00', '12:00', zone='UTC')", 'False'],
  ],
  run({ first, last, zone }, { wallMs }) {
    const from = minutesOf(first);
    const to = minutesOf(last);
    const now = minutesAt(wallMs, zone);
    return from <= to ? from <= now && now < to : now >= from || now < to;
  },
});

function minutesOf(text: string): number {
  const [, hours = '', minutes = ''] = /^(\d{1,2}):(\d{2})$/.exec(text) ?? [];
  const total = Number(hours) * 60 + Number(minutes);
  if (hours !== '' && Number(minutes) < 60 && total <= DAY_MINUTES) return total;
  throw new Error(`expected a time of day such as 22:00, found ${text.slice(0, 40)}`);
}

function minutesAt(wallMs: number, zone: string): number {
  // A check has no place for a warning, and one that works with EST must keep running.
  if (zone !== '' && isMisreadTimeZone(zone)) throw new Error(timeZoneProblem(zone));
  return Math.floor(wallTimeOf(wallMs, zone || localTimeZone()) / MINUTE_MS) % DAY_MINUTES;
}
