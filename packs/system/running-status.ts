import { posix } from 'node:path';
import {
  containerList,
  containerName,
  engineFailureCode,
  type ListedContainer,
} from '@/agent/collectors/containers/engine-api';
import { locateContainer } from '@/agent/collectors/containers/find-engines';
import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { programOutput } from '@/agent/collectors/service/program-output';
import { isRunning, processesOf } from '@/agent/collectors/service/running-programs';
import { messageOf } from '@/common/base/errors';
import { perHost } from '../linux/per-host';

export type RunningStatus = {
  readonly name: string;
  readonly state: 'up' | 'down' | 'unknown';
  /** Empty, or the cause after a colon. */
  readonly detail: string;
  readonly reason_code?: string;
};

export const UNIT_NOT_FOUND = ': unit not found';
const UNIT_TYPE = /\.(?:service|socket|timer|mount|automount|swap|path|target|slice|scope|device)$/;
const TIMEOUT_MS = 5_000;
/** The kernel truncates process names to this length. */
const NAME_LENGTH = 15;

const up = (name: string): RunningStatus => ({ name, state: 'up', detail: '' });
const down = (name: string, detail = ''): RunningStatus => ({ name, state: 'down', detail });
const unknown = (name: string, error: unknown): RunningStatus => ({
  name,
  state: 'unknown',
  detail: `: ${messageOf(error)}`,
});

export async function unitStatuses(
  { host, signal }: CollectContext,
  units: readonly string[],
): Promise<RunningStatus[]> {
  if (units.length === 0) return [];
  const names = units.map((unit) => (UNIT_TYPE.test(unit) ? unit : `${unit}.service`));
  const words = [
    'systemctl',
    'show',
    '--property=LoadState,ActiveState,SubState,ExecMainStatus',
    '--',
    ...names,
  ];
  try {
    // An alias is reported under another name, so blocks are matched by position.
    const blocks = (await programOutput(host, words, { timeoutMs: TIMEOUT_MS, signal })).split(
      '\n\n',
    );
    return names.map((name, at) => unitStatus(name, blocks[at] ?? ''));
  } catch (error) {
    return names.map((name) => unknown(name, error));
  }
}

function unitStatus(name: string, block: string): RunningStatus {
  const {
    LoadState,
    ActiveState,
    SubState,
    ExecMainStatus = '0',
  } = Object.fromEntries(block.split('\n').map((line) => line.split('=')));
  if (ActiveState === undefined) return unknown(name, 'systemctl reported no state');
  if (['active', 'reloading', 'refreshing'].includes(ActiveState)) return up(name);
  if (LoadState === 'not-found') return down(name, UNIT_NOT_FOUND);
  const state = SubState === 'auto-restart' ? 'waiting to restart' : ActiveState;
  return down(
    name,
    `: ${state}${ExecMainStatus === '0' || state === 'inactive' ? '' : `, status ${ExecMainStatus}`}`,
  );
}

export function processStatus(host: Host, program: string): RunningStatus {
  const named = new Set(processesOf(host, [program.slice(0, NAME_LENGTH)]));
  return findProcess(host, `process ${program}`, (pid) => {
    if (named.has(pid) && program.length <= NAME_LENGTH) return true;
    // A script's name follows its interpreter. Some programs rename their main thread.
    const words = commandLine(host, pid).split(' ', named.has(pid) ? 3 : 1);
    return words.some((word) => posix.basename(word) === program);
  });
}

export function commandStatus(host: Host, text: string): RunningStatus {
  return findProcess(host, `command ${text}`, (pid) => commandLine(host, pid).includes(text));
}

function commandLine(host: Host, pid: string): string {
  return host.tryText(`/proc/${pid}/cmdline`)?.replaceAll('\0', ' ') ?? '';
}

/** Avoids scanning all processes while the last match is still running. */
const lastPids = perHost(() => new Map<string, string>());

function findProcess(host: Host, name: string, matches: (pid: string) => boolean): RunningStatus {
  if (host.platform !== 'linux') return unknown(name, 'processes are checked only on Linux');
  const isMatch = (pid: string): boolean =>
    /^\d+$/.test(pid) && matches(pid) && isRunning(host, pid);
  if (isMatch(lastPids(host).get(name) ?? '')) return up(name);
  const pid = host.list('/proc').find(isMatch);
  lastPids(host).set(name, pid ?? '');
  return pid === undefined ? down(name) : up(name);
}

export async function containerStatuses(
  { host, agent, signal }: CollectContext,
  containers: readonly string[],
): Promise<RunningStatus[]> {
  const lists = new Map<string, Promise<readonly ListedContainer[]>>();
  const stateOf = async (container: string): Promise<string> => {
    const { engine, name } = locateContainer(host, agent.parametersOf('docker'), container);
    const list =
      lists.get(engine.socket) ??
      engine.api.get('/containers/json?all=1', containerList, timeLimit(signal, TIMEOUT_MS));
    lists.set(engine.socket, list);
    return (await list).find((each) => containerName(each) === name)?.State ?? 'not found';
  };
  return Promise.all(
    containers.map(async (container) => {
      const name = `container ${container}`;
      try {
        const state = await stateOf(container);
        return state === 'running' ? up(name) : down(name, `: ${state}`);
      } catch (error) {
        const isStopped = error instanceof ServiceError && error.kind === 'absent';
        if (isStopped) return down(name, ': the engine is not running');
        return { ...unknown(name, error), ...engineFailureCode(error) };
      }
    }),
  );
}
