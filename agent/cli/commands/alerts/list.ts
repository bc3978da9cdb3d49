import { z } from 'zod';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { showIncidents } from '../../format/incident-table';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'alerts list',
  summary: 'List open alerts on this node, or all nodes with a token. Exits 2 if any.',
  options: {
    node: z.string().min(1).optional().describe('Only this node, by name or ID.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, ...tools }) {
    const client = openAlertClient(tools);
    const found = await client.incidents(options.node);
    const offline = await client.serverOutage();
    if (offline !== '') tools.out.error(offline);
    const none = client.isOfNode
      ? 'No open alerts on this node. Use a token to query all nodes.'
      : 'No open alerts.';
    await showIncidents(found, tools.out, { isJson: options.json, none });
    return found.total === 0 ? 0 : 2;
  },
});
