import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { buildInventory } from '../ansible/build-inventory';
import { readFleet } from '../ansible/read-fleet';
import { type Command, defineCommand } from '../define-command';
import { flag, SERVER_OPTIONS, text } from '../options';

export const ANSIBLE_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'ansible-inventory',
    summary: 'Print nodes, groups, zones and services as an Ansible dynamic inventory.',
    options: {
      ...SERVER_OPTIONS,
      list: flag('Print the whole inventory. This is the default.'),
      host: text('name', 'Print only the variables of this host.').optional(),
      address: z.boolean().default(true).describe('Omit ansible_host, to connect by name.'),
    },
    arguments: {},
    async run({ options, out, client }) {
      const { groups, hosts } = buildInventory(
        await readFleet(client(options).api),
        options.address,
      );
      if (options.host === undefined)
        return out.json({ ...groups, _meta: { hostvars: Object.fromEntries(hosts) } });
      if (!hosts.has(options.host))
        throw new AppError(
          'NOT_FOUND',
          `The inventory has no host "${options.host}". List its hosts with --list.`,
        );
      out.json(hosts.get(options.host));
    },
  }),
];
