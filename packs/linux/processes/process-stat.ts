/** The fields used from `/proc/<pid>/stat`, see proc_pid_stat(5). */
export interface ProcessStat {
  /** At most 15 bytes, set by the process. May contain spaces, parentheses and newlines. */
  readonly name: string;
  /** One letter: R running, S sleeping, D blocked, Z zombie, T or t stopped, I idle. */
  readonly state: string;
  readonly parent: number;
  /** Total CPU time in hundredths of a second. */
  readonly ticks: number;
  readonly threads: number;
  /** Start time in ticks since boot. With the PID, it identifies a process. */
  readonly startTicks: number;
  readonly residentPages: number;
  /** A kernel thread, which has no address space. */
  readonly isKernel: boolean;
}

const PF_KTHREAD = 0x0020_0000;

/** Field positions after the name, numbered as in the manual page. */
const FIELD = {
  parent: 4 - 3,
  flags: 9 - 3,
  utime: 14 - 3,
  stime: 15 - 3,
  threads: 20 - 3,
  start: 22 - 3,
  resident: 24 - 3,
};

/** @returns `undefined` for truncated or malformed text */
export function parseProcessStat(text: string): ProcessStat | undefined {
  const open = text.indexOf('(');
  const close = text.lastIndexOf(') ');
  if (open === -1 || close < open) return undefined;
  const fields = text.slice(close + 2).split(' ', FIELD.resident + 1);
  const [state = ''] = fields;
  const ticks = Number(fields[FIELD.utime]) + Number(fields[FIELD.stime]);
  const threads = Number(fields[FIELD.threads]);
  const startTicks = Number(fields[FIELD.start]);
  const residentPages = Number(fields[FIELD.resident]);
  if (!/^[A-Za-z]$/.test(state)) return undefined;
  if (!Number.isFinite(ticks + threads + startTicks + residentPages)) return undefined;
  const isKernel = (Number(fields[FIELD.flags]) & PF_KTHREAD) !== 0;
  const name = text.slice(open + 1, close);
  const parent = Number(fields[FIELD.parent]);
  return { name, state, parent, ticks, threads, startTicks, residentPages, isKernel };
}
