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
  [['OB', 'LB'], 'critical', 'is on battery and the battery is low'],
  [['OFF'], 'critical', 'is off and supplies no power'],
  [['LB'], 'warning', 'has a low battery'],
  [['CAL'], 'ok', 'is calibrating its battery'],
  [['OB'], 'warning', 'is on battery'],
  [['BYPASS'], 'warning', 'is bypassed and gives no protection'],
  [['OL'], 'ok', 'is on mains power'],
];

export function upsStatus(name: string, reply: UpsReply): UpsStatus {
  const unknown = { name, flags: [], power_state: 'ok' as const, power: '' };
  if (typeof reply === 'string')
    return { ...unknown, problem: PROBLEMS[reply] ?? `upsd returned ${reply}` };
  const flags = (reply.get('ups.status') ?? '').split(' ').filter(Boolean);
  const [, state, text] = POWER.find(([all]) => all.every((one) => flags.includes(one))) ?? [];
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
  return { name, problem: '', flags, power_state: state, power, ...load };
}

/** A UPS reports only what its model measures. */
export function upsMetrics(variables: ReadonlyMap<string, string>): UpsMetrics {
  const number = (name: string): number | undefined => {
    const value = Number.parseFloat(variables.get(name) ?? '');
    return Number.isFinite(value) ? value : undefined;
  };
  return {
    charge_percent: number('battery.charge'),
    runtime: number('battery.runtime'),
    load_percent: number('ups.load'),
  };
}
