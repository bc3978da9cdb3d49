import { z } from 'zod';
import { oneLine } from '@/agent/collectors/containers/engine-api';
import type { KnownContainer } from './container-metrics';
import { isLooping } from './restart-loop';

export const healthFailure = z.object({
  /** When it was last unhealthy. */
  atMs: z.number(),
  /** Starts that became unhealthy since it was last healthy. */
  starts: z.number(),
  /** The failure before this one, if a restart repaired it. */
  repairedMs: z.number().optional(),
  /** The start that was last unhealthy. After a backward step, it can be later than `atMs`. */
  startedMs: z.number().optional(),
});

/** Outlasts restarts and replacements, with which a watchdog resets the engine's health status. */
export type HealthFailure = z.output<typeof healthFailure>;

/** `unrecovered`: restarts do not make it healthy. `relapsing`: they do, but only briefly. */
export type Health = 'unhealthy' | 'unrecovered' | 'relapsing' | 'starting' | 'ok';

export interface HealthResult {
  /** The engine's status, or `none`. */
  readonly status: string;
  readonly atMs: number;
  readonly startedMs: number;
}

export function afterResult(
  known: HealthFailure | undefined,
  { status, atMs, startedMs }: HealthResult,
): HealthFailure | undefined {
  if (known === undefined)
    return status === 'unhealthy' ? { atMs, starts: 1, startedMs } : undefined;
  const isRestarted = startedMs > known.atMs && startedMs !== known.startedMs;
  if (status === 'starting') return known;
  if (status !== 'unhealthy') return isRestarted ? { ...known, starts: 0 } : undefined;
  if (known.starts === 0) return { atMs, starts: 1, repairedMs: known.atMs, startedMs };
  return { ...known, atMs, startedMs, starts: known.starts + Number(isRestarted) };
}

/** After a pause, Docker reports a container as unhealthy until its next health check. */
export function healthStatus(container: KnownContainer): string {
  const { FailingStreak, Log } = detailsOf(container);
  const isStale = container.health === 'unhealthy' && FailingStreak === 0 && !Log?.at(-1)?.ExitCode;
  return isStale ? 'starting' : container.health;
}

export function assessHealth(
  container: KnownContainer,
  failure: HealthFailure | undefined,
  wallMs: number,
): Health {
  const status = healthStatus(container);
  if (status === 'unhealthy') return status;
  if (status === 'starting' && (failure?.starts ?? 0) > 1) return 'unrecovered';
  if (failure && isLooping(failure.atMs, failure.repairedMs, wallMs)) return 'relapsing';
  return status === 'starting' ? status : 'ok';
}

/** The output of the last health check, or else its exit code. */
export function healthCause(container: KnownContainer): string {
  const { Output = '', ExitCode } = detailsOf(container).Log?.at(-1) ?? {};
  return oneLine(Output) || (ExitCode ? `its health check exited with code ${ExitCode}` : '');
}

function detailsOf({ inspect }: KnownContainer) {
  const { FailingStreak, Log } = inspect?.State?.Health ?? inspect?.State?.Healthcheck ?? {};
  return { FailingStreak, Log };
}
