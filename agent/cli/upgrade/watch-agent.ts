import type { AgentInfo } from '@/agent/api/agent-info';
import { AppError } from '@/common/base/errors';
import { formatMs } from '@/common/base/format';

export interface ServiceProcess {
  /** 0 while no process runs. */
  readonly pid: number;
  /** The exit code or signal number of the last process. */
  readonly exitStatus: number;
}

export interface AgentProbe {
  process(): Promise<ServiceProcess>;
  /** `undefined` if the agent does not respond. */
  info(): Promise<Pick<AgentInfo, 'pid' | 'version' | 'uplink'> | undefined>;
  nowMs(): number;
  sleep(durationMs: number): Promise<void>;
}

export interface HealthDemand {
  readonly version: string;
  readonly mustConnect: boolean;
  /** How long it must stay healthy. */
  readonly steadyMs: number;
  /** After this time, being unhealthy is a failure. */
  readonly timeoutMs: number;
}

const PROBE_EVERY_MS = 500;

/**
 * Waits until the restarted service has been healthy, in one process, for the demanded time.
 * @throws {AppError} UNREACHABLE with the reason as a clause
 */
export async function watchAgent(probe: AgentProbe, demand: HealthDemand): Promise<void> {
  const startedMs = probe.nowMs();
  const { pid } = await probe.process();
  let healthySinceMs: number | undefined;
  for (; ; await probe.sleep(PROBE_EVERY_MS)) {
    const info = await probe.info();
    requireSameProcess(await probe.process(), pid);
    const problem = problemOf(info, pid, demand);
    const nowMs = probe.nowMs();
    healthySinceMs = problem === undefined ? (healthySinceMs ?? nowMs) : undefined;
    if (healthySinceMs !== undefined && nowMs - healthySinceMs >= demand.steadyMs) return;
    if (problem !== undefined && nowMs - startedMs >= demand.timeoutMs)
      throw new AppError('UNREACHABLE', `after ${formatMs(demand.timeoutMs)}, ${problem}`);
  }
}

function requireSameProcess({ pid, exitStatus }: ServiceProcess, firstPid: number): void {
  if (pid !== 0 && pid === firstPid) return;
  throw new AppError('UNREACHABLE', `it exited${pid === 0 ? ` with status ${exitStatus}` : ''}`);
}

function problemOf(
  info: Awaited<ReturnType<AgentProbe['info']>>,
  pid: number,
  { version, mustConnect }: HealthDemand,
): string | undefined {
  if (info === undefined) return 'it did not respond';
  if (info.pid !== pid) return `process ${info.pid} responded instead of the service`;
  if (info.version !== version) return `the service still ran ${info.version}`;
  if (!mustConnect || info.uplink.state === 'connected') return undefined;
  return `it was not connected to the server (${info.uplink.reason || 'no response'})`;
}
