import type { Host } from '@/agent/collectors/host';
import { startTicksOf } from './process-start';
import { ReplacedCode } from './replaced-code';
import { findReplacedFile } from './replaced-files';

/** A process that uses a replaced file. */
export interface StaleProcess {
  readonly pid: string;
  readonly program: string;
  /** Its systemd service or scope. */
  readonly unit: string | undefined;
  readonly file: string;
  /** The process may never have loaded the file. */
  readonly isGuess?: true | undefined;
  /** Set for interpreted code, which stays loaded until the process ends. */
  readonly startTicks?: number | undefined;
}

export interface ProcessScan {
  readonly stale: readonly StaleProcess[];
  /** The number of processes that could not be inspected. */
  readonly unreadable: number;
}

const CONTAINER =
  /\/(?:(?:docker|libpod|crio|cri-containerd|nerdctl)-[^/]*\.scope|docker|lxc|lxc\.payload[^/]*|kubepods[^/]*)\//;
/** Login sessions, OpsBro's own jobs, and a unit that only waits for the shutdown. */
const IGNORED_UNIT =
  /^(?:user@|session-|sshd?@\d|opsbro-(?:update|run)-|unattended-upgrades\.service$)/;

const AGENT_UNIT = 'opsbro-agent.service';

/** The results of a scan so far, by process ID. */
export type ScanProgress = Map<string, StaleProcess | 'current' | 'unreadable'>;

/**
 * Scans the host's processes, except for containers, login sessions and this one's children.
 * This process counts only if it is the agent's service.
 * @param progress that of an aborted scan, to continue it
 */
export async function scanProcesses(
  host: Host,
  signal: AbortSignal,
  progress: ScanProgress = new Map(),
): Promise<ProcessScan> {
  const pids = host.list('/proc').filter((name) => /^\d+$/.test(name));
  const stale: StaleProcess[] = [];
  const code = new ReplacedCode(host, signal);
  // With hidepid, other users' processes are not even listed.
  let unreadable = pids.includes('1') ? 0 : 1;
  for (const pid of pids) {
    const result =
      progress.get(pid) ??
      (await inspect(host, pid, code).catch(() => 'unreadable' as const)) ??
      'current';
    signal.throwIfAborted();
    progress.set(pid, result);
    if (result === 'unreadable') unreadable += 1;
    else if (result !== 'current') stale.push(result);
  }
  return { stale, unreadable };
}

/** Whether a process that a scan has found still uses a replaced file. */
export async function isStillStale(
  host: Host,
  { pid, startTicks }: StaleProcess,
): Promise<boolean> {
  if (startTicks !== undefined) return startTicksOf(host, pid) === startTicks;
  return (await findReplacedFile(host, pid).catch(() => undefined)) !== undefined;
}

async function inspect(
  host: Host,
  pid: string,
  code: ReplacedCode,
): Promise<StaleProcess | undefined> {
  const { path, unit } = cgroupOf(host, pid);
  if (IGNORED_UNIT.test(unit ?? '') || isContained(host, pid, path)) return undefined;
  const { program, parent, terminal } = statOf(host, pid);
  const ownPid = host.readLink('/proc/self');
  if ((pid === ownPid && unit !== AGENT_UNIT) || parent === ownPid) return undefined;
  // Without systemd, only its terminal marks a session, and a job's script is this one's parent.
  const isCaller = pid !== '1' && pid === statOf(host, 'self').parent;
  if (unit === undefined && (terminal !== '0' || isCaller)) return undefined;
  return staleFileOf(host, { pid, program, unit }, pid === ownPid ? undefined : code);
}

/** @param code omitted for the agent, which loads no installed source files */
async function staleFileOf(
  host: Host,
  { pid, program, unit }: Pick<StaleProcess, 'pid' | 'program' | 'unit'>,
  code: ReplacedCode | undefined,
): Promise<StaleProcess | undefined> {
  const mapped = await findReplacedFile(host, pid);
  if (mapped !== undefined) return { pid, program, unit, file: mapped };
  const source = await code?.find(pid, unit);
  if (source === undefined) return undefined;
  const { file, isGuess } = source;
  return { pid, program, unit, file, isGuess, startTicks: startTicksOf(host, pid) };
}

function statOf(host: Host, pid: string): Record<'program' | 'parent' | 'terminal', string> {
  const [, program = pid, parent = '', terminal = '0'] =
    /\((.*)\) \S (\d+) \S+ \S+ (\S+)/s.exec(host.tryText(`/proc/${pid}/stat`) ?? '') ?? [];
  return { program, parent, terminal };
}

/** The unit is the outermost one, because a service may create cgroups of its own. */
export function cgroupOf(host: Host, pid: string): { path: string; unit: string | undefined } {
  const text = host.tryText(`/proc/${pid}/cgroup`) ?? '';
  const groups = [/^\d+:name=systemd:(.*)$/m, /^0::(.*)$/m]
    .flatMap((line) => line.exec(text)?.[1] ?? [])
    .map((path) => ({
      path,
      unit: path.split('/').find((part) => /\.(?:service|scope)$/.test(part)),
    }));
  // In a container on a hybrid host, a current systemd leaves the v1 hierarchy unused.
  return groups.find(({ unit }) => unit) ?? groups[0] ?? { path: '', unit: undefined };
}

/** A service can have a PID namespace too, but then it is directly in its unit's cgroup. */
function isContained(host: Host, pid: string, cgroup: string): boolean {
  if (/^(?:\/[^/]+\.slice)*\/[^/]+\.service$/.test(cgroup)) return false;
  const own = host.readLink('/proc/self/ns/pid');
  const other = host.readLink(`/proc/${pid}/ns/pid`) ?? own;
  if (other !== own) return true;
  // Inside a container, every process can have such a cgroup.
  return CONTAINER.test(`${cgroup}/`) && !CONTAINER.test(`${cgroupOf(host, '1').path}/`);
}
