import { grouped } from '@/common/base/grouped';
import type { RoleClient } from '@/common/monitoring/role-view';

/** Clients that run the same services. */
export interface ClientGroup {
  /** Null for the remainder, whose nodes run various services. */
  readonly services: readonly string[] | null;
  readonly clients: readonly RoleClient[];
  readonly lastUsedMs: number;
}

/** At most `groupsMax` groups, the largest first. The last one holds any remainder. */
export function groupClients(clients: readonly RoleClient[], groupsMax: number): ClientGroup[] {
  const all = [...grouped(clients, ({ services }) => services.join(' ')).values()].sort(
    (one, other) => other.length - one.length,
  );
  const listed = all.length > groupsMax ? all.slice(0, groupsMax - 1) : all;
  const groups = listed.map((own) => groupOf(own[0]?.services ?? [], own));
  const rest = all.slice(listed.length).flat();
  return rest.length === 0 ? groups : [...groups, groupOf(null, rest)];
}

function groupOf(services: ClientGroup['services'], clients: readonly RoleClient[]): ClientGroup {
  return {
    services,
    clients,
    lastUsedMs: Math.max(...clients.map(({ lastUsedMs }) => lastUsedMs)),
  };
}
