import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import { RecentIncrease } from '../recent-increase';
import { isOnDemand } from './daemons';
import { isInvalid, type Unit } from './read-units';

/** A unit with a problem. Without a `cause`, it is too early to say whether it has one. */
export type UnitProblem = {
  readonly name: string;
  readonly cause?: string;
  /** It has recovered only when it runs. */
  readonly daemon?: true;
};

const LOOP_WINDOW_MS = 15 * 60_000;
const LOOP_RESTARTS = 3;
/** A service that stays up this long cannot reach the restarts of a loop. */
const STABLE_MS = LOOP_WINDOW_MS / LOOP_RESTARTS;

const restarts = perHost(() => new Map<string, RecentIncrease>());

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

/**
 * Services in a restart loop, and those that have not stayed up since their last restart.
 * NRestarts counts only automatic restarts, and a manual one resets it.
 */
export function crashLoops(host: Host, units: readonly Unit[]): UnitProblem[] {
  const counters = restarts(host);
  const before = new Map(counters);
  counters.clear();
  // A getty restarts after every logout.
  return units
    .filter(({ name }) => !name.includes('getty'))
    .flatMap((unit): UnitProblem[] => {
      const { name, properties } = unit;
      const count = Number(properties.NRestarts) || 0;
      const counter = (count > 0 && before.get(name)) || new RecentIncrease(LOOP_WINDOW_MS);
      counter.record(host.nowMs(), count);
      counters.set(name, counter);
      return loopOf(unit, count, counter.total(host.nowMs()));
    });
}

function loopOf(unit: Unit, total: number, recent: number): UnitProblem[] {
  const { name, state, unchangedMs } = unit;
  if (total === 0) return unchangedMs === 0 ? [{ name }] : [];
  if (state === 'active' && unchangedMs >= STABLE_MS) return [];
  return [
    state !== 'failed' && recent >= LOOP_RESTARTS ? { name, cause: causeOf(unit) } : { name },
  ];
}

const RESULTS: Readonly<Record<string, string>> = {
  'oom-kill': 'out of memory',
  timeout: 'timed out',
  watchdog: 'watchdog timeout',
};

/** ExecMainCode is 1 for an exit, and 2 or 3 for a signal; see waitid(2). */
function causeOf({ properties }: Unit): string {
  const {
    Result: result = 'unknown',
    ExecMainCode: code,
    ExecMainStatus: status = '0',
  } = properties;
  const named = RESULTS[result];
  if (named !== undefined) return named;
  if (status !== '0') return code === '1' ? `exit code ${status}` : `killed by signal ${status}`;
  return result === 'success' ? 'its process keeps exiting' : `result ${result}`;
}
