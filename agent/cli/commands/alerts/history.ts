import { z } from 'zod';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { showIncidents } from '../../format/incident-table';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'alerts history',
  summary: 'List past alerts, newest first.',
  options: {
    node: z.string().min(1).optional().describe('Only this node, by name or ID.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, ...tools }) {
    const found = await openAlertClient(tools).history(options.node);
    await showIncidents(found, tools.out, { isJson: options.json, none: 'No past alerts.' });
    return 0;
  },
});
