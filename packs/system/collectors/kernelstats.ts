import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import { counter, gauge, open, optional } from '@/agent/collectors/shape';

/** Sources: `/proc/stat` and `/proc/vmstat`, see proc_stat(5) and proc_vmstat(5). */
export default defineOpenCollector({
  name: 'kernelstats',
  summary: 'Kernel counters: context switches, interrupts, forks, paging and page faults.',
  intervalMs: 10_000,
  shape: open(
    {
      intr: optional(counter('count', 'Interrupts since boot.')),
      softirq: optional(counter('count', 'Soft interrupts since boot.')),
      ctxt: counter('count', 'Context switches since boot.'),
      btime: gauge('seconds', 'Boot time as a Unix timestamp.'),
      processes: counter('count', 'Processes and threads created since boot.'),
      procs_running: optional(gauge('tasks', 'Runnable tasks.')),
      procs_blocked: optional(gauge('tasks', 'Tasks blocked on I/O.')),
      nr_free_pages: optional(gauge('pages', 'Free pages.')),
      pgpgin: optional(counter('kB', 'Read from disks since boot.')),
      pgpgout: optional(counter('kB', 'Written to disks since boot.')),
      pswpin: optional(counter('pages', 'Pages read back from swap since boot.')),
      pswpout: optional(counter('pages', 'Pages written to swap since boot.')),
      pgfault: optional(counter('count', 'Page faults since boot.')),
      pgmajfault: optional(counter('count', 'Major page faults since boot.')),
      oom_kill: optional(counter('count', 'OOM kills since boot.')),
      'ctxt/s': optional(gauge('per-second', 'Context switches.')),
      'intr/s': optional(gauge('per-second', 'Interrupts.')),
      'processes/s': optional(gauge('per-second', 'Processes and threads created.')),
      'pgfault/s': optional(gauge('per-second', 'Page faults.')),
      'pgmajfault/s': optional(gauge('per-second', 'Major page faults.')),
    },
    gauge('count', 'Field of the same name in /proc/stat or /proc/vmstat.'),
  ),
  async collect({ host, rate }) {
    if (host.platform !== 'linux') return notEligible(`${host.platform} has no /proc/stat`);
    const stats: Record<string, number> = {};
    readTotals('/proc/stat', host.readText('/proc/stat'), stats);
    // Some containers show no vmstat.
    const vmstat = host.tryText('/proc/vmstat');
    if (vmstat !== undefined) readTotals('/proc/vmstat', vmstat, stats);

    for (const name of RATES) {
      const total = stats[name];
      const perSecond = total === undefined ? undefined : rate(name, total);
      if (perSecond !== undefined) stats[`${name}/s`] = perSecond;
    }
    const { ctxt, btime, processes } = stats;
    if (ctxt === undefined || btime === undefined || processes === undefined) {
      throw new Error(
        '/proc/stat: expected lines "ctxt", "btime" and "processes", but some are missing',
      );
    }
    return { kind: 'data', data: Object.assign(stats, { ctxt, btime, processes }) };
  },
});

const RATES = ['ctxt', 'intr', 'processes', 'pgfault', 'pgmajfault'] as const;

/**
 * Adds each line's first number to `stats` under its name. Skips per-CPU lines, which `cpustats`
 * reads, and the per-interrupt counts of `/proc/stat`.
 * @param path names the file in errors
 * @throws {Error} for a malformed line
 */
export function readTotals(path: string, text: string, stats: Record<string, number>): void {
  for (let at = 0; at < text.length;) {
    let end = text.indexOf('\n', at);
    if (end === -1) end = text.length;
    if (!text.startsWith('cpu', at)) {
      const space = text.indexOf(' ', at);
      const number = space === -1 || space > end ? Number.NaN : firstNumber(text, space + 1, end);
      if (Number.isNaN(number)) {
        const line = JSON.stringify(text.slice(at, Math.min(end, at + 80)));
        throw new Error(`${path}: expected a name and a number, found ${line}`);
      }
      stats[text.slice(at, space)] = number;
    }
    at = end + 1;
  }
}

const SPACE = 32;
const ZERO = 48;

/** The digits from `from` up to a space or `end`; `NaN` where there are none. */
function firstNumber(text: string, from: number, end: number): number {
  let value = 0;
  let at = from;
  for (; at < end; at += 1) {
    const code = text.charCodeAt(at);
    if (code === SPACE) break;
    const digit = code - ZERO;
    value = digit >= 0 && digit <= 9 ? value * 10 + digit : Number.NaN;
  }
  return at === from ? Number.NaN : value;
}
