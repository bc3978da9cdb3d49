import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { programOutput } from '@/agent/collectors/service/program-output';
import { steadyMs } from '@/agent/collectors/steady-time';
import { MINUTE_MS } from '@/common/base/duration';
import { perHost } from '../per-host';
import type { Unit } from './read-units';

export type TimerJob = {
  /** The service that the timer starts. */
  readonly name: string;
  /** How long its current run has lasted; 0 between runs. */
  readonly run_seconds: number;
  /** Completed runs that the agent has seen, up to `RUNS_REPORTED`. */
  readonly runs: number;
  /** The average time between those runs. Short periods are overestimated. */
  readonly period_seconds: number;
};

const timer = z.object({
  job: z.string(),
  trigger: z.string(),
  runs: z.number(),
  firstMs: z.number(),
  periodMs: z.number(),
});

type Timer = z.output<typeof timer>;

const MEMORY_KEY = 'systemd_units:timers';
const TIMERS_MAX = 200;
const RUNS_REPORTED = 10;
/** Reading properties is expensive for systemd, and only a new timer needs its runs counted soon. */
const NEW_POLL_MS = 5 * MINUTE_MS;
const POLL_MS = 30 * MINUTE_MS;

const polls = perHost<{ atMs: number; names?: string; timers?: Record<string, Timer> }>(() => ({
  atMs: 0,
}));

/**
 * The jobs of the active timers. Most runs are too short to be seen, so their triggers are counted.
 * @throws {Error} if systemctl fails
 */
export async function timerJobs(
  context: CollectContext,
  units: readonly Unit[],
): Promise<TimerJob[]> {
  const { host, parameters } = context;
  const running = new Map(units.filter(isRunning).map((unit) => [unit.name, unit]));
  const names = units.flatMap(({ name }) => (name.endsWith('.timer') ? [name] : []));
  const timers = await currentTimers(context, names.slice(0, TIMERS_MAX), running);
  const ignored = parameters.texts('units_ignored');
  const jobs = Object.entries(timers)
    .filter(
      ([name, { job }]) => !ignored.includes(job) && (names.includes(name) || running.has(job)),
    )
    .map(([, { job, runs, periodMs }]): [string, TimerJob] => {
      const run_seconds = Math.round(runMsOf(running.get(job), host.sinceBootMs?.()) / 1_000);
      const period_seconds = Math.round(Number((periodMs / 1_000).toPrecision(2)));
      return [job, { name: job, run_seconds, runs: Math.min(runs, RUNS_REPORTED), period_seconds }];
    });
  return [...new Map(jobs).values()];
}

function isRunning({ name, state, subState }: Unit): boolean {
  if (!name.endsWith('.service') || subState.startsWith('auto-restart')) return false;
  return state === 'active' ? subState === 'running' : /activating$/.test(state);
}

/** systemd's timestamp also holds after a restart of the agent. */
function runMsOf(unit: Unit | undefined, sinceBootMs: number | undefined): number {
  if (unit === undefined) return 0;
  const startedMs = Number(unit.properties.InactiveExitTimestampMonotonic) / 1_000;
  return sinceBootMs !== undefined && startedMs > 0
    ? Math.max(0, sinceBootMs - startedMs)
    : unit.unchangedMs;
}

async function currentTimers(
  { host, memory, signal }: CollectContext,
  names: readonly string[],
  running: ReadonlyMap<string, Unit>,
): Promise<Record<string, Timer>> {
  const [poll, nowMs, wallMs] = [polls(host), host.nowMs(), steadyMs(host)];
  poll.timers ??= memory.get(MEMORY_KEY, z.record(z.string(), timer)) ?? {};
  const before = poll.timers;
  const hasNew = Object.values(before).some(({ firstMs }) => Math.abs(wallMs - firstMs) < POLL_MS);
  const isDue = poll.names !== `${names}` || nowMs - poll.atMs >= (hasNew ? NEW_POLL_MS : POLL_MS);
  if (!isDue || names.length === 0) return before;
  const words = ['systemctl', 'show', '--property=Id,Unit,LastTriggerUSec', '--', ...names];
  const shown = await programOutput(host, words, { timeoutMs: 5_000, signal });
  Object.assign(poll, { atMs: nowMs, names: `${names}` });
  const found = shown.split('\n\n').flatMap((block): [string, Timer][] => {
    const field = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(block)?.[1] ?? '';
    const [name, job, trigger] = [field('Id'), field('Unit'), field('LastTriggerUSec')];
    if (!job.endsWith('.service')) return [];
    const known = before[name];
    if (known?.job !== job)
      return [[name, { job, trigger, runs: 0, firstMs: wallMs, periodMs: 0 }]];
    return [[name, running.has(job) ? known : withTrigger(known, trigger, wallMs)]];
  });
  // A package upgrade stops its timers for a moment, so absent ones are kept while there is room.
  const absent = Object.entries(before).filter(
    ([name]) => !found.some(([other]) => other === name),
  );
  poll.timers = Object.fromEntries([...found, ...absent].slice(0, TIMERS_MAX));
  memory.set(MEMORY_KEY, poll.timers);
  return poll.timers;
}

/** After a boot, a timer that is not persistent has no last trigger. */
function withTrigger(known: Timer, trigger: string, wallMs: number): Timer {
  if (trigger === known.trigger || !/\d/.test(trigger) || known.runs >= RUNS_REPORTED) return known;
  const runs = known.runs + 1;
  return { ...known, trigger, runs, periodMs: Math.max(0, wallMs - known.firstMs) / runs };
}
