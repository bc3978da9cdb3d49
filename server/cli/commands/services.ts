import { z } from 'zod';
import { formatAgo } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { EXCLUSION_TEXTS, preferredTargets, targetText } from '@/common/fleet/service-members';
import {
  ROLE_MEMBERS_PAGE,
  type RoleMember,
  type RolePage,
  type RoleRow,
} from '@/common/monitoring/role-view';
import { serviceStatus } from '@/common/monitoring/service-status';
import type { CliOutput } from '../cli-output';
import { type Command, defineCommand } from '../define-command';
import { flag, SERVER_OPTIONS } from '../options';

export const DISCOVERY_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'services',
    summary: 'List services, or the members and clients of one.',
    options: {
      ...SERVER_OPTIONS,
      clients: flag('Show only what depends on the service. Without it, --json lists the members.'),
    },
    arguments: { service: z.string().optional().describe('A service, such as redis.') },
    async run({ options, arguments: { service }, out, client, clock }) {
      const { roles } = client(options).api;
      if (service === undefined && options.clients)
        throw new AppError('INVALID', '--clients needs a service, such as redis.');
      if (service === undefined) {
        const rows = await roles.list.query({ detected: true });
        return options.json ? out.json(rows) : printServices(out, rows);
      }
      const first = await roles.get.query({ role: service });
      if (options.clients) {
        const dependents = dependentsOf(first);
        return options.json
          ? out.json(dependents)
          : printDependents(out, dependents, clock.wallMs());
      }
      const members: RoleMember[] = [...first.members];
      for (let page = 1; members.length === page * ROLE_MEMBERS_PAGE; page++)
        members.push(...(await roles.get.query({ role: service, page })).members);
      if (options.json) return out.json(members);
      out.table(
        ['node', 'address', 'status'],
        members.map(({ name, targets, endpoints, excludedBy, reason, probeFailure }) => [
          name,
          preferredTargets(targets.length > 0 ? targets : endpoints)
            .map(targetText)
            .join(', '),
          excludedBy === null
            ? ['serving', probeFailure].filter(Boolean).join(', but ')
            : `out: ${[EXCLUSION_TEXTS[excludedBy], reason].filter(Boolean).join('; ')}`,
        ]),
      );
      // An older server returns no clients.
      if (!first.clients) return;
      out.line();
      printDependents(out, first, clock.wallMs());
    },
  }),
];

function printServices(out: CliOutput, rows: readonly RoleRow[]): void {
  out.table(
    ['service', 'serving', 'ports', 'DNS name', 'status'],
    rows.map((row) => [
      row.name,
      `${row.serving} of ${row.passing + row.failing + row.unknown + row.silent}`,
      row.ports.join(', '),
      row.dnsName ?? '',
      serviceStatus(row).word,
    ]),
  );
}

type Dependents = Pick<RolePage, 'clients' | 'clientCount' | 'neededBy'>;

function dependentsOf({ clients, clientCount, neededBy }: RolePage): Dependents {
  if (!clients) throw new AppError('INVALID', 'This server does not list clients. Upgrade it.');
  return { clients, clientCount, neededBy };
}

function printDependents(out: CliOutput, service: Dependents, nowMs: number): void {
  const { clients, clientCount, neededBy } = service;
  if (clientCount === 0) out.line('No connection from a node was seen in the last week.');
  else {
    out.table(
      ['client', 'last use', 'runs'],
      clients.map(({ name, lastUsedMs, services }) => [
        name,
        formatAgo(lastUsedMs, nowMs),
        services.join(', '),
      ]),
    );
  }
  if (clientCount > clients.length) out.line(`and ${clientCount - clients.length} more`);
  if (neededBy.length > 0) out.line(`Needed by: ${neededBy.join(', ')}`);
}
