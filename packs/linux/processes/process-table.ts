import { setImmediate } from 'node:timers/promises';
import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import { type ProcessStat, parseProcessStat } from './process-stat';

export interface KnownProcess extends ProcessStat {
  readonly pid: number;
  readonly readMs: number;
  /** Percent of one CPU between the last two readings; initially `undefined`. */
  readonly cpuPercent: number | undefined;
}

/** Bounds the cost of a run on a busy host. Each read takes about ten microseconds. */
export const READINGS_MAX = 2_000;
/** Reads between yields to the event loop. */
const READINGS_AT_ONCE = 250;

/**
 * Polling policy for idle processes: once every `runs` runs, or after `ageMsMax`. Most processes
 * sleep for minutes, and reading them dominates the cost. The trade-off is that a waking process is
 * noticed later.
 */
interface Rest {
  readonly runs: number;
  readonly ageMsMax: number;
}

/** Idle between its last two readings. */
const ASLEEP: Rest = { runs: 3, ageMsMax: 25_000 };
/** Kernel threads make up half of all processes and are mostly idle. */
const KERNEL_WORKER: Rest = { runs: 6, ageMsMax: 55_000 };

/**
 * Tracks all processes. Above `READINGS_MAX`, they are read in round-robin batches and the others
 * keep their last values.
 */
export class ProcessTable {
  #known = new Map<number, KnownProcess>();
  #next = 0;
  #run = 0;
  #updatedMs = Number.NEGATIVE_INFINITY;
  #briefChildren = new Map<number, number>();

  /** By PID: how many of its children were seen by only one update, since the last call. */
  takeBriefChildren(): ReadonlyMap<number, number> {
    const counts = this.#briefChildren;
    this.#briefChildren = new Map();
    return counts;
  }

  /** The result of the last update, or of a new one if that is older. */
  async recent(host: Host, ageMsMax: number): Promise<ReadonlyMap<number, KnownProcess>> {
    return host.nowMs() - this.#updatedMs <= ageMsMax ? this.#known : await this.update(host);
  }

  /** @returns all current, readable processes */
  async update(host: Host): Promise<ReadonlyMap<number, KnownProcess>> {
    const pids = host.list('/proc').filter(isNumber).map(Number);
    this.#forgetOthers(new Set(pids));
    this.#run += 1;
    const nowMs = host.nowMs();
    const due = pids.filter((pid) => this.#isDue(pid, nowMs));
    let readings = 0;
    for (const pid of this.#inTurn(due)) {
      this.#read(host, pid);
      readings += 1;
      if (readings % READINGS_AT_ONCE === 0) await setImmediate();
    }
    this.#updatedMs = nowMs;
    return this.#known;
  }

  #forgetOthers(present: ReadonlySet<number>): void {
    const counts = this.#briefChildren;
    for (const [pid, { parent, cpuPercent }] of this.#known) {
      if (present.has(pid)) continue;
      this.#known.delete(pid);
      if (cpuPercent === undefined) counts.set(parent, (counts.get(parent) ?? 0) + 1);
    }
    for (const parent of counts.keys()) if (!present.has(parent)) counts.delete(parent);
  }

  /** Staggers idle processes by PID, so that no run reads all of them. */
  #isDue(pid: number, nowMs: number): boolean {
    const known = this.#known.get(pid);
    const rest = known === undefined ? undefined : restOf(known);
    if (known === undefined || rest === undefined) return true;
    return (pid + this.#run) % rest.runs === 0 || nowMs - known.readMs >= rest.ageMsMax;
  }

  #inTurn(pids: readonly number[]): readonly number[] {
    if (pids.length <= READINGS_MAX) return pids;
    const start = this.#next % pids.length;
    this.#next = start + READINGS_MAX;
    return [...pids.slice(start), ...pids.slice(0, start)].slice(0, READINGS_MAX);
  }

  /** A process that exits between listing and reading is omitted. */
  #read(host: Host, pid: number): void {
    const text = host.tryText(`/proc/${pid}/stat`);
    const stat = text === undefined ? undefined : parseProcessStat(text);
    if (stat === undefined) {
      this.#known.delete(pid);
      return;
    }
    const readMs = host.nowMs();
    const cpuPercent = cpuPercentSince(this.#known.get(pid), stat, readMs);
    this.#known.set(pid, { ...stat, pid, readMs, cpuPercent });
  }
}

/** The table that collectors share. */
export const processTable = perHost(() => new ProcessTable());

function restOf({ isKernel, state, cpuPercent }: KnownProcess): Rest | undefined {
  if (isKernel) return KERNEL_WORKER;
  return state === 'S' && cpuPercent === 0 ? ASLEEP : undefined;
}

/** User space always sees 100 ticks per second. */
const MS_PER_TICK = 10;

function cpuPercentSince(
  earlier: KnownProcess | undefined,
  stat: ProcessStat,
  readMs: number,
): number | undefined {
  if (earlier === undefined || earlier.startTicks !== stat.startTicks) return undefined;
  const elapsedMs = readMs - earlier.readMs;
  if (elapsedMs <= 0) return undefined;
  return Math.max(0, ((stat.ticks - earlier.ticks) * MS_PER_TICK * 100) / elapsedMs);
}

function isNumber(name: string): boolean {
  return /^\d+$/.test(name);
}
