import { z } from 'zod';
import { EXCLUSION_TEXTS, preferredTargets, targetText } from '@/common/fleet/service-members';
import { ROLE_MEMBERS_PAGE, type RoleMember } from '@/common/monitoring/role-view';
import { type Command, defineCommand } from '../define-command';
import { SERVER_OPTIONS } from '../options';

export const DISCOVERY_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'services',
    summary: 'List services, or the members of one with their addresses.',
    options: SERVER_OPTIONS,
    arguments: { service: z.string().optional().describe('A service, such as redis.') },
    async run({ options, arguments: { service }, out, client }) {
      const { roles } = client(options).api;
      if (service === undefined) {
        const rows = await roles.list.query({ detected: true });
        if (options.json) return out.json(rows);
        return out.table(
          ['service', 'serving', 'ports', 'DNS name'],
          rows.map(({ name, serving, passing, failing, unknown, silent, ports, dnsName }) => [
            name,
            `${serving} of ${passing + failing + unknown + silent}`,
            ports.join(', '),
            dnsName ?? '',
          ]),
        );
      }
      const members: RoleMember[] = [];
      for (let page = 0; members.length === page * ROLE_MEMBERS_PAGE; page++)
        members.push(...(await roles.get.query({ role: service, page })).members);
      if (options.json) return out.json(members);
      out.table(
        ['node', 'address', 'status'],
        members.map(({ name, targets, endpoints, excludedBy, reason }) => [
          name,
          preferredTargets(targets.length > 0 ? targets : endpoints)
            .map(targetText)
            .join(', '),
          excludedBy === null
            ? 'serving'
            : `out: ${[EXCLUSION_TEXTS[excludedBy], reason].filter(Boolean).join('; ')}`,
        ]),
      );
    },
  }),
];
