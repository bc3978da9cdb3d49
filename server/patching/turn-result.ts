import { formatPlural } from '@/common/base/format';
import { PATCH_LIMITS, type StaleProgram, type UpdateResult } from '@/common/fleet/patch';
import { effectGaps, namesText } from '@/common/patching/patch-gaps';
import type { StoredHost } from '@/common/patching/patch-run';
import { drains, type HostChange, type Step } from './turn-context';

const UNCHECKED =
  'Its agent could not check for kept-back updates or programs that use replaced files.';

/** What a finished job adds to the host's record. */
export function findingsOf(host: StoredHost, result: UpdateResult, output: string): HostChange {
  const { absent = [], unapplied = heldIn(result), stale, restarted } = result;
  const changed = host.state === 'downloading' ? [] : result.packages;
  const isRestart = host.state === 'installing' && host.nextStep === 'restart';
  return {
    packages: [
      ...host.packages.filter(({ name }) => !changed.some((one) => one.name === name)),
      ...changed,
    ],
    output: isRestart ? `${host.output}${output}`.slice(-PATCH_LIMITS.outputLength) : output,
    ...(result.outcome !== 'failed' && { absent }),
    ...(unapplied && { unapplied }),
    ...(stale && { stale }),
    ...(restarted && { restarted: [...new Set([...(host.restarted ?? []), ...restarted])] }),
  };
}

/** Agents of version 0.2.0 name held packages only in their message. */
function heldIn({ message }: UpdateResult): UpdateResult['unapplied'] {
  const names = / Held: (.+?)\.(?: Not installed: |$)/.exec(message)?.[1];
  return names?.split(', ').map((name) => ({ name, reason: 'Held.' }));
}

/** Whether a download has found a reason to take the host out of service. */
export function hasWork(step: Step, result: UpdateResult, needsReboot: boolean): boolean {
  return result.outcome !== 'current' || reboots(step, needsReboot) || restarts(step, result.stale);
}

/** The phase after an installation or a restart. A reboot makes a restart unnecessary. */
export function afterInstall(step: Step, result: UpdateResult): HostChange {
  const { run, host, status } = step;
  const isDue = run.plan.reboot === 'always' && (!host.wasRebooted || result.outcome === 'updated');
  const needsReboot = host.needsReboot || result.rebootReasons.length > 0;
  const known = { needsReboot, bootId: status.bootId, isStarted: false };
  if ((isDue || needsReboot) && reboots(step, needsReboot))
    return { ...known, state: 'rebooting', nextStep: 'reboot', needsReboot: true };
  if (host.nextStep !== 'restart' && restarts(step, result.stale))
    return { ...known, nextStep: 'restart' };
  return { ...known, state: 'verifying' };
}

/** The result of a host that has returned after a change. */
export function outcomeOf(step: Step): HostChange {
  const { run, host, status } = step;
  const { packages, wasRebooted, restarted = [] } = host;
  if (host.isAbandoned)
    return {
      state: 'skipped',
      reason: run.state === 'cancelled' ? run.reason : 'The window closed.',
    };
  const isChanged = packages.length > 0 || wasRebooted || restarted.length > 0;
  const state = isChanged ? 'updated' : 'current';
  const reboot = wasRebooted ? ' and rebooted' : '';
  if (!drains(step)) return { state, reason: `Upgraded to ${status.version}${reboot}.` };
  const restart = restarted.length === 0 ? '' : ` Restarted ${namesText(restarted)}.`;
  const text = `Updated ${formatPlural(packages.length, 'package')}${reboot}.${restart}`;
  return { state, reason: withGaps(text, host) };
}

/** The job's message without the names that `withGaps` repeats with their reasons. */
export function withoutUnapplied({ message, unapplied = [] }: UpdateResult): string {
  return message.replace(` Not updated: ${unapplied.map(({ name }) => name).join(', ')}.`, '');
}

/** Appends what keeps the updates from being in effect, and what the host could not check. */
export function withGaps(text: string, effect: Parameters<typeof effectGaps>[0]): string {
  return [text, ...effectGaps(effect), ...(effect.stale ? [] : [UNCHECKED])].join(' ');
}

function reboots(step: Step, needsReboot: boolean): boolean {
  const { reboot } = step.run.plan;
  if (!drains(step) || step.status.refusals.reboot !== '') return false;
  return reboot === 'always' || (reboot === 'if-needed' && needsReboot);
}

/** Only agents that can restart services report stale programs. */
function restarts({ run }: Step, stale: readonly StaleProgram[] = []): boolean {
  return run.plan.restart !== 'never' && stale.some(({ isRestartable }) => isRestartable);
}
