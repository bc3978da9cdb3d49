import { AppError } from '@/common/base/errors';
import { columnsOf } from '../inspection/formats/fstab';
import { canonicalSysctlValue, sysctlPath } from '../inspection/formats/sysctl-config';
import type { MachineView } from '../inspection/machine-view';
import { registryValueText } from '../inspection/registry-finding';
import { linesOf } from '../inspection/text-finding';
import type { KnownChange, StateProbe } from '../planning/change';

export type StateView = Pick<MachineView, 'files' | 'service' | 'windows'>;

/**
 * Records the state that a command changes. It is read from the host, because the command may fail
 * and the kernel may rewrite a value. An unreadable state does not prevent the change.
 */
export async function withState(
  change: KnownChange,
  when: 'before' | 'after',
  machine: StateView,
): Promise<KnownChange> {
  if (change.is !== 'command' || change.probe === undefined) return change;
  const state = await readState(change.probe, machine).catch(() => undefined);
  return { ...change, states: { ...(when === 'after' && change.states), [when]: state } };
}

/**
 * Whether what a command changed is in its previous state, so that it must not be reverted.
 * @throws {AppError} CONFLICT if it has changed to another state since; INVALID if it is unreadable
 */
export async function isRestored(change: KnownChange, machine: StateView): Promise<boolean> {
  if (change.is !== 'command' || change.probe === undefined) return false;
  const { before, after } = change.states ?? {};
  const current = await readState(change.probe, machine);
  if (current === before) return true;
  if (after === undefined || current === after) return false;
  const message = `${change.object} has changed since, from "${after}" to "${current}", and was not reverted`;
  throw new AppError('CONFLICT', message);
}

async function readState(probe: StateProbe, machine: StateView): Promise<string> {
  if (probe.is === 'registry')
    return registryValueText(await machine.windows?.registryValue(probe.key, probe.name));
  const { is, name } = probe;
  const { files } = machine;
  if (is === 'checkout') return (await files.text(`${name}/.git/HEAD`))?.trim() ?? 'no repository';
  if (is === 'sysctl')
    return canonicalSysctlValue((await files.text(`/proc/sys/${sysctlPath(name)}`)) ?? '');
  if (is === 'module') return (await files.facts(`/sys/module/${name}`)) ? 'loaded' : 'not loaded';
  if (is !== 'mount') return serviceState(is, await machine.service(name));
  const mounts = linesOf((await files.text('/proc/1/mounts')) ?? '').map(columnsOf);
  const devices = mounts.filter(([, point]) => point === name).map(([device]) => device);
  return devices.length === 0 ? 'not mounted' : `${devices.join(', ')} mounted`;
}

function serviceState(
  is: 'running' | 'enabled',
  facts: Awaited<ReturnType<StateView['service']>>,
): string {
  if (is === 'running') return facts?.isRunning || facts?.isRestarting ? 'active' : 'inactive';
  if (facts?.starts.startsWith('masked')) return 'masked';
  return facts?.isEnabled ? 'enabled' : 'disabled';
}
