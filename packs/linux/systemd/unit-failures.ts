import { constants } from 'node:os';
import { isOnDemand } from './daemons';
import { isInvalid, type Unit } from './read-units';

/** A unit with a problem. Without a `cause`, it is too early to say whether it has one. */
export type UnitProblem = {
  readonly name: string;
  readonly cause?: string;
  /** It has recovered only when it runs. */
  readonly daemon?: true;
};

/** Failed units, then those whose current attempt has no result yet. */
export function unitFailures(units: readonly Unit[]): UnitProblem[] {
  const undecided = units.filter(({ state, unchangedMs, properties }) =>
    state === 'active'
      ? unchangedMs === 0 || properties.TriggeredBy?.includes('.timer')
      : state !== 'failed',
  );
  return [
    ...units
      .filter(({ state }) => state === 'failed')
      .map((unit) => ({
        name: unit.name,
        cause: causeOf(unit),
        ...(unit.name.endsWith('.service') && !isOnDemand(unit) && { daemon: true as const }),
      })),
    ...undecided.map(({ name }) => ({ name })),
  ];
}

/** Units that do not run with their current configuration, and those that are reloading. */
export function reloadFailures(units: readonly Unit[]): UnitProblem[] {
  const stemOf = (name: string): string => name.slice(0, name.lastIndexOf('.'));
  // A job is in use while its timer, socket or path unit is active.
  const inUse = new Set(
    units.filter(({ state }) => state === 'active').map(({ name }) => stemOf(name)),
  );
  return units
    .filter(({ name, state }) => state === 'reloading' || inUse.has(stemOf(name)))
    .flatMap(reloadFailureOf);
}

function reloadFailureOf(unit: Unit): UnitProblem[] {
  const { name, state, properties } = unit;
  if (state === 'failed') return [];
  if (isInvalid(unit))
    return [{ name, cause: `has an invalid unit file; see systemctl status ${name}` }];
  if (state === 'reloading') return [{ name }];
  const { ReloadResult: result = 'success' } = properties;
  if (result === 'success' || state !== 'active') return [];
  const reason = result === 'timeout' ? 'in time' : 'and still uses its old configuration';
  const cause = `failed to reload ${reason}; see journalctl -u ${name}`;
  return [{ name, cause, daemon: true }];
}

const RESULTS: Readonly<Record<string, string>> = {
  'oom-kill': 'out of memory',
  timeout: 'timed out',
  watchdog: 'watchdog timeout',
};

/** ExecMainCode is 1 for an exit, and 2 or 3 for a signal; see waitid(2). */
export function causeOf({ properties }: Pick<Unit, 'properties'>): string {
  const {
    Result: result = 'unknown',
    ExecMainCode: code,
    ExecMainStatus: status = '0',
  } = properties;
  const named = RESULTS[result];
  if (named !== undefined) return named;
  if (status !== '0') return code === '1' ? `exit code ${status}` : `killed by ${signalOf(status)}`;
  return result === 'success' ? 'its process keeps exiting' : `result ${result}`;
}

function signalOf(status: string): string {
  const [name] =
    Object.entries(constants.signals).find(([, number]) => `${number}` === status) ?? [];
  return name === undefined ? `signal ${status}` : `signal ${status} (${name})`;
}
