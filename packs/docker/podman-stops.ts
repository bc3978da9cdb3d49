import { z } from 'zod';
import type { EngineApi } from '@/agent/collectors/containers/engine-api';
import { exitOf } from './container-facts';
import type { KnownContainer } from './container-metrics';
import {
  type ContainerRecord,
  FAULT_CODES,
  isFailure,
  STOP_CODES,
  STOP_MS,
} from './container-record';

const podmanInspect = z.object({
  State: z.object({ Running: z.boolean(), StoppedByUser: z.boolean().default(false) }),
});

/** From Podman 4.6 on, a stop and a crash have the same events. */
export function hidesStops(api: EngineApi): boolean {
  return isAtLeast(api, '4.6');
}

/**
 * @returns `undefined` if this version does not report it, or the container has started again
 * @throws {ServiceError | EngineAccessError}
 */
export async function readStoppedByUser(
  api: EngineApi,
  id: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  if (!isAtLeast(api, '4.9')) return undefined;
  const { State } = await api.get(`/libpod/containers/${id}/json`, podmanInspect, signal);
  return State.Running ? undefined : State.StoppedByUser;
}

export function hasExited(state: string): boolean {
  return state === 'exited' || state === 'stopped';
}

/** Decides once whether an exit was a stop, because stopping a crashed container also sets the flag. */
export function verifyExit(record: ContainerRecord, container: KnownContainer): void {
  const { exit, state = '' } = record;
  if (!hasExited(container.listed.State) || container.inspect === undefined) return;
  if (exit ? !exit.isUnverified : hasExited(state)) return;
  if (exit) exit.isUnverified = undefined;
  if (isStop(record, container))
    Object.assign(record, { exit: undefined, stoppedMs: exit?.atMs ?? exitOf(container).atMs });
}

function isStop(record: ContainerRecord, container: KnownContainer): boolean {
  const { signalMs } = record;
  const { isStoppedByUser } = container;
  const exit = exitOf(container);
  if (isStoppedByUser === false || exit.isOom || FAULT_CODES.includes(exit.code)) return false;
  // `podman kill` sets the flag too, even for a reload.
  if (signalMs === undefined && isStoppedByUser) return true;
  if (signalMs !== undefined && exit.atMs - signalMs < STOP_MS) return false;
  return (
    record.exit !== undefined &&
    STOP_CODES.includes(exit.code) &&
    (signalMs !== undefined || isFailure(record, exit))
  );
}

function isAtLeast({ podmanVersion = '0.0' }: EngineApi, version: '4.6' | '4.9'): boolean {
  const rank = (text: string): number => {
    const [major = 0, minor = 0] = text.split('.').map(Number);
    return major * 1_000 + minor;
  };
  return rank(podmanVersion) >= rank(version);
}
