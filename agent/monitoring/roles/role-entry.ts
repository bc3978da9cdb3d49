import type { RootScope } from '@/common/expression/scope';
import type { ServiceEndpoint } from '@/common/fleet/service-members';
import type { RoleDescriptor, RoleHealth } from '@/common/monitoring/role';
import type { DeclaredProbe } from '@/common/monitoring/service-probe';
import type { CompiledRole } from './compiled-role';
import type { FoundHealth } from './role-health';

/** A role and its last evaluation. */
export interface RoleEntry {
  readonly role: CompiledRole;
  /** The IDs of the checks that its condition references. */
  readonly checks: readonly string[];
  readonly parameters: RootScope;
  readonly isDetected?: boolean;
  health: RoleHealth;
  reason: string;
  sinceMs: number;
  endpoints?: ServiceEndpoint[] | undefined;
  /** Of a detected service. A defined role has its probe in its definition. */
  readonly probes?: DeclaredProbe[];
}

export interface FoundStatus extends FoundHealth {
  readonly endpoints?: ServiceEndpoint[] | undefined;
}

export function descriptorOf(entry: RoleEntry): RoleDescriptor {
  const { role, checks, health, reason, sinceMs, endpoints, isDetected } = entry;
  const { id, file, definition } = role;
  const { name, port, needsListener, probe: request } = definition;
  const probes = request && endpoints ? [{ request, endpoints }] : entry.probes;
  return {
    id,
    pack: file.pack,
    level: file.level,
    path: file.path,
    summary: definition.summary,
    group: definition.group ?? '',
    healthyIf: needsListener ? `something listens on TCP port ${port}` : definition.healthyIf,
    needs: [...definition.needs],
    checks: [...checks],
    health,
    reason,
    sinceMs,
    ...(name !== undefined && { name }),
    ...(endpoints && { endpoints }),
    ...(probes && { probes }),
    ...(isDetected && { isDetected }),
  };
}
