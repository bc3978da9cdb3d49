import type { UpsReply } from './nut-protocol';

/** What the checks read about one UPS. */
export type UpsStatus = {
  readonly name: string;
  /** Why it has no current status; otherwise empty. */
  readonly problem: string;
  /** The words of `ups.status`, such as `OL` and `RB`. */
  readonly flags: string[];
  readonly power_state: 'ok' | 'warning' | 'critical';
  /** Follows the name: `is on battery (80 % charged, 12 min left)`. */
  readonly power: string;
  /** Its output is off, but not yet for long enough to rule out the start of a calibration. */
  readonly is_unconfirmed: boolean;
  /** The faults that it reports; otherwise empty. */
  readonly alarm: string;
  readonly load_percent?: number;
};

export interface UpsMetrics {
  readonly charge_percent: number | undefined;
  readonly runtime: number | undefined;
  readonly load_percent: number | undefined;
}

const PROBLEMS: Readonly<Record<string, string>> = {
  'DATA-STALE': 'its data is stale',
  'DRIVER-NOT-CONNECTED': 'its driver is not connected',
};

/** The first entry whose flags are all set applies. */
const POWER: readonly (readonly [flags: string[], UpsStatus['power_state'], text: string])[] = [
  [['FSD'], 'critical', 'is shutting down its load'],
  [['CAL'], 'ok', 'is calibrating its battery'],
  [['OB', 'LB'], 'critical', 'is on battery and the battery is low'],
  [['OFF'], 'critical', 'is off and supplies no power'],
  [['LB'], 'warning', 'has a low battery'],
  [['OB'], 'warning', 'is on battery'],
  [['BYPASS'], 'warning', 'is bypassed and gives no protection'],
  [['OFF?'], 'ok', 'has just turned its output off, as before a calibration'],
  [['OL'], 'ok', 'is on mains power'],
];

/** Some units report `OFF` for seconds before `CAL`. upsmon waits as long. */
const OFF_CONFIRMED_MS = 30_000;
const ALARM_LENGTH = 300;

/** Whether its output is off, other than for a calibration. */
export function isOff(reply: UpsReply): boolean {
  const flags = typeof reply === 'string' ? [] : powerFlags(reply);
  return flags.includes('OFF') && !flags.includes('CAL');
}

/** @param offMs how long its output has been off */
export function upsStatus(name: string, reply: UpsReply, offMs: number): UpsStatus {
  const unknown = {
    name,
    flags: [],
    power_state: 'ok' as const,
    power: '',
    is_unconfirmed: false,
    alarm: '',
  };
  if (typeof reply === 'string')
    return { ...unknown, problem: PROBLEMS[reply] ?? `upsd returned ${reply}` };
  const flags = flagsOf(reply);
  const is_unconfirmed = isOff(reply) && offMs < OFF_CONFIRMED_MS;
  const judged = powerFlags(reply).map((flag) =>
    flag === 'OFF' && is_unconfirmed ? 'OFF?' : flag,
  );
  const [, state, text] = POWER.find(([all]) => all.every((one) => judged.includes(one))) ?? [];
  if (state === undefined) {
    const status = flags.join(' ').slice(0, 100) || 'empty';
    return { ...unknown, problem: `its status (${status}) names no power source` };
  }
  const { charge_percent: charge, runtime, load_percent } = upsMetrics(reply);
  const details = [
    charge !== undefined && `${charge} % charged`,
    runtime !== undefined && `${Math.floor(runtime / 60)} min of runtime`,
  ].filter(Boolean);
  const power = details.length === 0 ? `${text}` : `${text} (${details.join(', ')})`;
  const load = load_percent === undefined ? {} : { load_percent };
  return {
    name,
    problem: '',
    flags,
    power_state: state,
    power,
    is_unconfirmed,
    alarm: alarmOf(reply),
    ...load,
  };
}

function flagsOf(variables: ReadonlyMap<string, string>): string[] {
  return (variables.get('ups.status') ?? '').split(' ').filter(Boolean);
}

/** Running on battery without an input voltage is a power failure, whatever started it. */
function powerFlags(variables: ReadonlyMap<string, string>): string[] {
  const flags = flagsOf(variables);
  const hasFailed =
    flags.includes('OB') && Number.parseFloat(variables.get('input.voltage') ?? '') === 0;
  return flags.filter((flag) => flag !== 'CAL' || !hasFailed);
}

/** Omits the alarm that the check `nut.battery` reports. */
function alarmOf(variables: ReadonlyMap<string, string>): string {
  const flags = flagsOf(variables);
  const text = variables.get('ups.alarm')?.trim() ?? '';
  if (text === '') return flags.includes('ALARM') ? 'no description' : '';
  const rest = flags.includes('RB') ? text.replace(/replace battery!?\s*/i, '') : text;
  return rest.trim().slice(0, ALARM_LENGTH);
}

/** A UPS reports only what its model measures. Implausible values are omitted. */
export function upsMetrics(variables: ReadonlyMap<string, string>): UpsMetrics {
  const number = (name: string, max: number): number | undefined => {
    const value = Number.parseFloat(variables.get(name) ?? '');
    return value >= 0 && value <= max ? value : undefined;
  };
  return {
    charge_percent: number('battery.charge', 100),
    runtime: number('battery.runtime', 30 * 86_400),
    load_percent: number('ups.load', 250),
  };
}
