import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { withDenialHint } from '@/agent/collectors/security-policy';
import { programOutput } from '@/agent/collectors/service/program-output';
import { steadyMs } from '@/agent/collectors/steady-time';
import { messageOf } from '@/common/base/errors';
import { perHost } from '../per-host';
import type { Unit } from './read-units';
import { causeOf, type UnitProblem } from './unit-failures';

const LOOP_RESTARTS = 3;
const RESTART_WINDOW_MS = 15 * 60_000;
/** The longest pause within a loop. A service may exit cleanly that often by design, but not crash. */
const PAUSE_MS_MAX = 60 * 60_000;
const CRASHES = ['signal', 'core-dump', 'exit-code', 'oom-kill', 'watchdog'];
/** A loop ends after this many of its longest intervals without a restart. */
const STABLE_INTERVALS = 2;
const STABLE_MS_MIN = 5 * 60_000;
/** How long the history of a stopped service is kept. */
const RETENTION_MS = STABLE_INTERVALS * PAUSE_MS_MAX;

const restartHistory = z.object({
  /** The latest ones, oldest first. */
  restarts: z.array(
    z.object({
      atMs: z.number(),
      isCrash: z.boolean(),
      /** Why the journal could not show whether it was a crash. */
      failure: z.string().optional(),
    }),
  ),
  cause: z.string(),
  /** The longest time between two restarts. Set only during a loop. */
  intervalMs: z.number().optional(),
  /** The last restart of the previous loop. */
  endedMs: z.number().optional(),
});
const histories = z.record(z.string(), restartHistory);
const MEMORY_KEY = 'systemd_units.restarts';

type History = z.infer<typeof restartHistory>;
type Context = Pick<CollectContext, 'host' | 'memory' | 'signal'>;
type Exit = Unit['properties'];

export type LoopProblem = UnitProblem & {
  /** Why it is unknown whether its restarts are a loop. */
  readonly doubt?: string;
};

const lastRun = perHost(() => ({ atMs: 0, counts: new Map<string, number>() }));

/** Services in a restart loop, and those that have not stayed up since their last restart. */
export async function crashLoops(context: Context, all: readonly Unit[]): Promise<LoopProblem[]> {
  const { host, memory } = context;
  // A getty restarts after every logout.
  const units = all.filter(({ name }) => !name.includes('getty'));
  const [last, nowMs] = [lastRun(host), steadyMs(host)];
  const increaseOf = (unit: Unit): number =>
    countOf(unit) - (last.counts.get(unit.name) ?? countOf(unit));
  let failure: string | undefined;
  const exits = await failedExits(
    context,
    units.filter((unit) => increaseOf(unit) > 0),
    host.wallMs() - (nowMs - last.atMs),
  ).catch((error: unknown): undefined => {
    failure = withDenialHint(host, messageOf(error));
  });
  const stored = memory.get(MEMORY_KEY, histories) ?? {};
  const kept = Object.fromEntries(
    Object.entries(stored).filter(([, one]) => nowMs - latestMs(one) < RETENTION_MS),
  );
  const problems = units.flatMap((unit) => {
    const { name, properties } = unit;
    const before = stored[name];
    const history =
      increaseOf(unit) > 0
        ? afterRestarts(before, increaseOf(unit), exits?.get(name) ?? properties, {
            atMs: nowMs,
            failure,
          })
        : before && afterUptime(before, unit);
    if (history && (history !== before || history.intervalMs !== undefined)) kept[name] = history;
    return doubtOf(unit, history, nowMs) ?? problemOf(unit, history);
  });
  memory.set(MEMORY_KEY, kept);
  last.atMs = nowMs;
  last.counts = new Map(units.map((unit) => [unit.name, countOf(unit)]));
  return problems;
}

/** NRestarts counts only automatic restarts. A manual one or a reboot resets it. */
function countOf({ properties }: Unit): number {
  return Number(properties.NRestarts) || 0;
}

function latestMs({ restarts, endedMs = 0 }: History): number {
  return restarts.at(-1)?.atMs ?? endedMs;
}

function afterRestarts(
  before: History | undefined,
  count: number,
  exit: Exit,
  { atMs, failure }: { readonly atMs: number; readonly failure: string | undefined },
): History {
  const restart = {
    atMs,
    isCrash: CRASHES.includes(exit.Result ?? ''),
    ...(failure && { failure }),
  };
  const added = Array.from({ length: Math.min(count, LOOP_RESTARTS) }, () => restart);
  const all = [...(before?.restarts ?? []), ...added];
  const restarts = all.slice(-LOOP_RESTARTS);
  const wasLoop = before?.intervalMs !== undefined;
  // Without a journal, the exit is known only while the service awaits its restart.
  const cause = wasLoop && exit.Result === 'success' ? before.cause : causeOf({ properties: exit });
  const isLoop = wasLoop || startsLoop(restarts, atMs);
  if (!isLoop) return { ...before, restarts, cause };
  // For a service that crashes in bursts, the pause between them is its interval.
  const times = [before?.endedMs ?? [], (wasLoop ? all : restarts).map((one) => one.atMs)].flat();
  const gaps = times
    .map((time, at) => time - (times[at - 1] ?? time))
    .filter((gap) => gap < PAUSE_MS_MAX);
  return { restarts, cause, intervalMs: Math.max(before?.intervalMs ?? 0, ...gaps) };
}

function startsLoop(restarts: History['restarts'], nowMs: number): boolean {
  if (restarts.length < LOOP_RESTARTS) return false;
  return restarts.every(({ isCrash }) => isCrash)
    ? restarts.every(({ atMs }, at) => (restarts[at + 1]?.atMs ?? nowMs) - atMs < PAUSE_MS_MAX)
    : restarts.every(({ atMs }) => nowMs - atMs < RESTART_WINDOW_MS);
}

function afterUptime(history: History, unit: Unit): History {
  const { cause, intervalMs } = history;
  const isManual = countOf(unit) === 0;
  if (intervalMs === undefined)
    return isManual && history.restarts.length > 0 ? { ...history, restarts: [] } : history;
  // Unless an operator has intervened, a shorter silence may be the pause between two bursts.
  const stableMs = Math.max(STABLE_INTERVALS * intervalMs, isManual ? 0 : PAUSE_MS_MAX);
  // The interval is 0 if all restarts fell between two polls.
  const isStable = unit.state === 'active' && unit.unchangedMs >= Math.max(1, stableMs);
  return isStable ? { cause, restarts: [], endedMs: latestMs(history) } : history;
}

/** Restarts that would be a loop if those with an unknown exit were crashes. */
function doubtOf(
  { name }: Unit,
  history: History | undefined,
  nowMs: number,
): LoopProblem | undefined {
  const doubt = history?.restarts.findLast(({ failure }) => failure)?.failure;
  if (history === undefined || doubt === undefined || history.intervalMs !== undefined)
    return undefined;
  const assumed = history.restarts.map(({ atMs, isCrash, failure }) => ({
    atMs,
    isCrash: isCrash || failure !== undefined,
  }));
  return startsLoop(assumed, nowMs) ? { name, doubt } : undefined;
}

function problemOf(unit: Unit, history: History | undefined): UnitProblem[] {
  const { name, state, unchangedMs } = unit;
  const hasRestarted = countOf(unit) > 0;
  if (history?.intervalMs !== undefined)
    return [state !== 'failed' && hasRestarted ? { name, cause: history.cause } : { name }];
  const isStable = hasRestarted
    ? state === 'active' && unchangedMs >= STABLE_MS_MIN
    : unchangedMs > 0;
  return isStable ? [] : [{ name }];
}

/** "Unit process exited" and "Unit failed" in systemd's message catalog. */
const MESSAGE_IDS = ['98e322203f7a4ed290d09fe03c09fe15', 'd9b373ed55a64feb8242e02dbe79a49c'];
/** An exit precedes its restart by RestartSec. */
const RESTART_DELAY_MS = 60_000;

/** A restart resets a unit's exit status, so only the journal still has it. */
async function failedExits(
  { host, signal }: Context,
  units: readonly Unit[],
  sinceMs: number,
): Promise<ReadonlyMap<string, Exit>> {
  const exits = new Map<string, Exit>();
  if (units.length === 0) return exits;
  const words = [
    ...[
      'journalctl',
      '--quiet',
      '--output=export',
      '--output-fields=UNIT,UNIT_RESULT,EXIT_CODE,EXIT_STATUS',
    ],
    ...[`--since=@${Math.floor((sinceMs - RESTART_DELAY_MS) / 1_000)}`, '_PID=1'],
    ...MESSAGE_IDS.map((id) => `MESSAGE_ID=${id}`),
    ...units.map(({ name }) => `UNIT=${name}`),
  ];
  const output = await programOutput(host, words, { timeoutMs: 5_000, signal });
  for (const entry of output.split('\n\n')) {
    const field = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(entry)?.[1] ?? '';
    const facts = field('UNIT_RESULT')
      ? { Result: field('UNIT_RESULT') }
      : {
          ExecMainCode: field('EXIT_CODE') === 'exited' ? '1' : '2',
          ExecMainStatus: field('EXIT_STATUS'),
        };
    exits.set(field('UNIT'), { ...exits.get(field('UNIT')), ...facts });
  }
  return exits;
}
