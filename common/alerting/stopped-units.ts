import { type UnitStatus, unitsOfService } from '@/common/fleet/unit-facts';

/** A systemd unit of a failing service that is not running now. */
export interface StoppedUnit extends UnitStatus {
  readonly nodeId: string;
  readonly nodeName: string;
}

/** A stopped unit explains nothing while another unit of the service runs, as after a migration. */
export function stoppedUnitsOf(facts: unknown, units: readonly string[]): UnitStatus[] {
  const all = unitsOfService(facts, units);
  const isRunning = all.some(({ status }) => status === 'running');
  return all.filter(({ status }) => status !== 'running' && !(isRunning && status === 'stopped'));
}

export function stoppedUnitText({ unit, nodeName, status, cause }: StoppedUnit): string {
  if (status === 'restarting') return `${unit} keeps restarting on ${nodeName}.`;
  if (status === 'failed') return `${unit} has failed on ${nodeName}${cause && `: ${cause}`}.`;
  return `${unit} is stopped on ${nodeName}.`;
}

/** The command that starts the unit again; undefined if systemd is already trying to. */
export function startCommand({ unit, status }: StoppedUnit): string | undefined {
  // The name comes from the host, and the user pastes the command into a shell.
  const isPlain = /^\w[\w:.@-]*$/.test(unit);
  return status === 'restarting' || !isPlain ? undefined : `sudo systemctl start ${unit}`;
}
