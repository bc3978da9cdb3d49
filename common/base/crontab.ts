interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const WEEKDAY: Field = {
  name: 'day of week',
  min: 0,
  max: 7,
  names: 'sun mon tue wed thu fri sat'.split(' '),
};
const FIELDS: readonly Field[] = [
  { name: 'minute', min: 0, max: 59 },
  { name: 'hour', min: 0, max: 23 },
  { name: 'day of month', min: 1, max: 31 },
  {
    name: 'month',
    min: 1,
    max: 12,
    names: 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' '),
  },
  WEEKDAY,
];
const MACROS = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
]);
const MONTH_DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Writes Sunday at the end of a range as 7, because `fri-sun` would count from 5 down to 0. */
export function portableSchedule(schedule: string): string {
  return schedule.trim().replace(/\S+$/, (days) => days.replace(/(?<!sun|0)-(?:sun|0)\b/gi, '-7'));
}

/** Explains why cron would reject a schedule or never run it. */
export function scheduleError(schedule: string): string | undefined {
  if (schedule === '@reboot') return undefined;
  const fields = scheduleFields(schedule);
  if (fields.length !== FIELDS.length)
    return 'expected five fields such as "30 2 * * *", or @daily';
  const values = expandFields(fields);
  const index = values.findIndex(({ length }) => length === 0);
  const invalid = FIELDS[index];
  if (invalid !== undefined) {
    return `invalid ${invalid.name} "${fields[index]}": expected values or ascending ranges from ${invalid.min} to ${invalid.max}, or a step such as */2`;
  }
  const [, , [firstDay = 1] = [], months = []] = values;
  const hasDate = months.some((month) => firstDay <= (MONTH_DAYS[month - 1] ?? 0));
  return hasDate || !fields[4]?.startsWith('*') ? undefined : 'this date never occurs';
}

/** Equal for files in /etc/cron.d that run the same jobs. */
export function canonicalCrontab(text: string): string {
  const lines = text.split('\n');
  // cron ignores a last line without a newline.
  const unterminated = lines.pop();
  return JSON.stringify([
    lines.filter((line) => !/^[ \t]*(?:#|$)/.test(line)).map(canonicalJob),
    unterminated,
  ]);
}

function canonicalJob(line: string): string {
  const [, schedule = '', user, command = ''] =
    /^[ \t]*(@\w+|\S+(?:[ \t]+\S+){4})[ \t]+(\S+)[ \t]+(.*)$/s.exec(line) ?? [];
  if (scheduleError(schedule) !== undefined) return line;
  const fields = scheduleFields(schedule);
  // If both day fields are restricted, either one triggers the job.
  const isEitherDay = !fields[2]?.startsWith('*') && !fields[4]?.startsWith('*');
  const times = schedule === '@reboot' ? schedule : expandFields(fields);
  return JSON.stringify([times, isEitherDay, user, command.replace(/(?<!\\)[ \t]+$/, '')]);
}

export function scheduleFields(schedule: string): string[] {
  return (MACROS.get(schedule) ?? schedule).toLowerCase().split(/[ \t]+/);
}

/** The sorted values of each field; empty for an invalid one. */
export function expandFields(fields: readonly string[]): number[][] {
  return FIELDS.map((field, index) => {
    const ranges = (fields[index] ?? '').split(',').map((range) => expandRange(range, field));
    if (ranges.some(({ length }) => length === 0)) return [];
    const values = ranges.flat().map((value) => (field === WEEKDAY ? value % 7 : value));
    return [...new Set(values)].sort((left, right) => left - right);
  });
}

function expandRange(range: string, { min, max, names = [] }: Field): number[] {
  const explicit = range.replace(/^\*(?=\/|$)/, `${min}-${max}`);
  const [, first = '', last = first, every = '1'] =
    /^(\w+)(?:-(\w+)(?:\/(\d+))?)?$/.exec(explicit) ?? [];
  const numberOf = (word: string) =>
    /^\d+$/.test(word) ? Number(word) : names.indexOf(word) + min;
  const [from, to, step] = [numberOf(first), numberOf(last), Number(every)];
  if (from < min || to > max || from > to || step === 0) return [];
  return Array.from(
    { length: Math.floor((to - from) / step) + 1 },
    (_, index) => from + index * step,
  );
}
