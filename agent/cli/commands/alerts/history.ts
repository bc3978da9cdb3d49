import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { showIncidents } from '../../format/incident-table';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'alerts history',
  summary: 'List past alerts, newest first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, ...tools }) {
    const found = await openAlertClient(tools).history();
    await showIncidents(found, tools.out, { isJson: options.json, none: 'No past alerts.' });
    return 0;
  },
});
