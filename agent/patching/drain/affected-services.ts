import type { Host } from '@/agent/collectors/host';
import { Listeners } from '@/agent/collectors/sockets/listeners';
import type { MachineView } from '@/agent/compliance/inspection/machine-view';
import type { Interruption } from '@/agent/compliance/safeguards/interruption';
import type { RoleDescriptor } from '@/common/monitoring/role';

export interface AffectedServicesDeps {
  readonly host: Host;
  readonly machine: Pick<MachineView, 'service'>;
  /** This host's defined and detected roles. */
  readonly services: readonly RoleDescriptor[];
}

export interface Affected {
  /** The unit is stopped or has failed, so a restart interrupts nothing. */
  readonly isDown: boolean;
  readonly services: readonly RoleDescriptor[];
}

/**
 * The services that a unit provides: those with its name, those on whose port its program listens,
 * and the roles that the pack of the change defines. Without a unit, all are affected.
 */
export async function findAffected(
  { unit, pack }: Interruption,
  { host, machine, services }: AffectedServicesDeps,
): Promise<Affected> {
  if (unit === undefined) return { isDown: false, services };
  const facts = await machine.service(unit).catch(() => undefined);
  const ports = services.length > 0 ? await listeningPorts(facts?.process?.pid ?? 0, host) : [];
  const name = unit.replace(/@.*|\.(?:service|socket)$/, '');
  return {
    isDown: facts?.isThere === true && !facts.isRunning,
    services: services.filter(
      (role) =>
        [role.name, ...role.id.split('.')].includes(name) ||
        (role.pack === pack && !role.isDetected) ||
        role.endpoints?.some(({ port }) => ports.includes(port)),
    ),
  };
}

async function listeningPorts(pid: number, host: Host): Promise<readonly number[]> {
  const program = pid > 0 ? host.tryText(`/proc/${pid}/comm`)?.trim() : undefined;
  if (!program) return [];
  const query = { programs: [], mark: '', ageMsMax: 0 };
  const all = await new Listeners(host).read(query).catch(() => undefined);
  return (all ?? []).filter((one) => one.program === program).map(({ port }) => port);
}
