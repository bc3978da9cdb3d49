import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge, optional } from '@/agent/collectors/shape';
import { perHost } from '../per-host';
import { readPageSize } from '../processes/page-size';
import type { ProcessOrigin } from '../processes/process-origin';
import { ProcessOwners } from '../processes/process-owners';
import { type KnownProcess, processTable } from '../processes/process-table';

type TopProcess = ProcessOrigin & {
  readonly pid: number;
  readonly name: string;
  readonly cpu_percent: number | null;
  readonly rss_bytes: number;
  readonly user: string;
};

/** Sources: `/proc/<pid>/stat`, `/proc/stat` and the owners of the top processes. */
export default defineCollector({
  name: 'processes',
  summary: 'Process counts by state, and top processes by CPU and memory.',
  intervalMs: 10_000,
  shape: {
    count: gauge('count', 'Processes, including kernel threads.'),
    threads: gauge('tasks', 'Threads of all processes.'),
    running: gauge('count', 'Running or runnable processes.'),
    sleeping: gauge('count', 'Processes in interruptible sleep.'),
    blocked: gauge('count', 'Processes in uninterruptible sleep (D).'),
    zombie: gauge('count', 'Zombie processes.'),
    stopped: gauge('count', 'Processes that were stopped by a signal or a debugger.'),
    idle: gauge('count', 'Idle kernel threads (I).'),
    forks: optional(gauge('per-second', 'Processes and threads started.')),
    by_cpu: fact<TopProcess[]>('Top five processes by CPU usage, as a percentage of one core.'),
    by_memory: fact<TopProcess[]>('Top five processes by resident memory.'),
  },
  async collect({ host, rate }) {
    if (host.platform !== 'linux') return notEligible(`${host.platform} has no /proc`);
    const state = memory(host);
    state.owners.begin();
    state.pageSizeBytes ??= readPageSize(host);
    const processes = [...(await processTable(host).update(host)).values()];
    const show = (process: KnownProcess) => shown(host, process, state);
    return {
      kind: 'data',
      data: {
        ...countStates(processes),
        forks: forksIn(host.tryText('/proc/stat'), rate),
        by_cpu: largest(processes, ({ cpuPercent = 0 }) => cpuPercent).map(show),
        by_memory: largest(processes, ({ residentPages }) => residentPages).map(show),
      },
    };
  },
});

interface Memory {
  readonly owners: ProcessOwners;
  pageSizeBytes?: number;
}

const memory = perHost<Memory>(() => ({ owners: new ProcessOwners() }));

const STATES = {
  R: 'running',
  S: 'sleeping',
  D: 'blocked',
  Z: 'zombie',
  T: 'stopped',
  t: 'stopped',
  I: 'idle',
} as const;

/** Transient states of old kernels (waking, parked, dead) count only towards the total. */
export function countStates(processes: readonly KnownProcess[]) {
  const counts = { running: 0, sleeping: 0, blocked: 0, zombie: 0, stopped: 0, idle: 0 };
  let threads = 0;
  for (const process of processes) {
    const state = STATES[process.state as keyof typeof STATES];
    if (state !== undefined) counts[state] += 1;
    threads += process.threads;
  }
  return { count: processes.length, threads, ...counts };
}

const TOP = 5;

/** The top five with a positive score, in descending order. Ties are ordered by PID. */
export function largest(
  processes: readonly KnownProcess[],
  score: (process: KnownProcess) => number,
): KnownProcess[] {
  const top: KnownProcess[] = [];
  for (const process of processes) {
    if (score(process) <= 0) continue;
    const place = top.findIndex((other) => score(other) < score(process));
    if (place !== -1) top.splice(place, 0, process);
    else if (top.length < TOP) top.push(process);
    top.length = Math.min(top.length, TOP);
  }
  return top;
}

function shown(
  host: Host,
  process: KnownProcess,
  { owners, pageSizeBytes = 0 }: Memory,
): TopProcess {
  const { pid, name, cpuPercent, residentPages } = process;
  return {
    pid,
    name,
    cpu_percent: cpuPercent === undefined ? null : Math.round(cpuPercent * 10) / 10,
    rss_bytes: residentPages * pageSizeBytes,
    ...owners.ownerOf(host, process),
  };
}

function forksIn(
  stat: string | undefined,
  rate: (key: string, counter: number) => number | undefined,
): number | undefined {
  const forks = /^processes (\d+)$/m.exec(stat ?? '')?.[1];
  return forks === undefined ? undefined : rate('forks', Number(forks));
}
