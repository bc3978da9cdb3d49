import { isInTurn, type PatchRun, type StoredHostRow } from './patch-run';

type Run = Pick<PatchRun, 'state' | 'untilMs' | 'plan'>;
type Host = Omit<StoredHostRow, 'packageCount'>;

export interface Halt {
  /** The host's turn ends. Otherwise it waits for an operator. */
  readonly isFinal: boolean;
  readonly reason: string;
}

/** Why the run allows no further installation, restart or reboot on a host. */
export function haltOf(run: Run, host: Host, nowMs: number): Halt | undefined {
  if (host.isRetrying) return undefined;
  if (run.state === 'cancelled') return { isFinal: true, reason: 'The run was cancelled.' };
  // A host that is drained when the window closes finishes its turn.
  const isOver = run.untilMs !== null && nowMs >= run.untilMs;
  if (isOver && (!host.isOut || host.serving))
    return { isFinal: true, reason: 'The window closed.' };
  return run.state === 'running' ? undefined : { isFinal: false, reason: 'The run is stopped.' };
}

/** Whether the host's status will change without an operator. */
export function isActive(run: Run, host: Host, nowMs: number): boolean {
  // The release of an unreachable host has no end.
  if (host.state === 'releasing') return nowMs - host.sinceMs < run.plan.timeoutMs;
  const isParked = host.state === 'checking-roles' && host.serving === 'verified';
  return isInTurn(host.state) && !(isParked && haltOf(run, host, nowMs)?.isFinal === false);
}

/** What still happens to a host after its run is cancelled. */
export function outlookOf(host: Host): string | undefined {
  const { name, state, isOut, isTouched, isStarted, nextStep } = host;
  const verified = 'returns to service once it is healthy';
  if (state === 'releasing') return `${name} returns to service.`;
  if (!isOut) return undefined;
  if (state === 'failed') return `${name} has failed and keeps its turn until you release it.`;
  if (host.isRetrying) return `${name} repeats its turn, because it was retried.`;
  if (!isTouched) return `${name} returns to service unchanged.`;
  if (isStarted && state === 'rebooting') return `${name} is rebooting, and ${verified}.`;
  if (isStarted && state === 'installing') {
    const job = nextStep === 'restart' ? 'restarting services' : 'its installation';
    return `${name} finishes ${job}, does not reboot, and ${verified}.`;
  }
  return `${name} is not changed further, and ${verified}.`;
}
