import { formatAgo } from '@/common/base/duration';
import { byHealth, HEALTH_STATES, withHandling } from '@/common/base/health';
import type { NodeRow } from '@/common/fleet/node';
import { type Command, defineCommand } from '../define-command';
import { SERVER_OPTIONS } from '../options';
import { RETIRE_COMMAND } from './retire-node';

const PAGE_SIZE = 200;

export const NODE_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'nodes',
    summary: 'List nodes and devices with their health, worst first.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, out, client, clock }) {
      const { list } = client(options).api.nodes;
      const nodes: NodeRow[] = [];
      // Paged by name, because a node whose health changes would move between pages.
      for (let page = 0; nodes.length === page * PAGE_SIZE; page++)
        nodes.push(...(await list.query({ page, pageSize: PAGE_SIZE })).rows);
      nodes.sort((one, other) => byHealth(one.health, other.health));
      if (options.json) return out.json(nodes);
      out.table(
        ['name', 'health', 'last report'],
        nodes.map(({ name, health: { state, handling }, lastReportMs }) => [
          name,
          withHandling(HEALTH_STATES[state].word.toLowerCase(), handling),
          lastReportMs === null ? 'never' : formatAgo(lastReportMs, clock.wallMs()),
        ]),
      );
    },
  }),
  RETIRE_COMMAND,
];
