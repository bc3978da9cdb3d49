import { z } from 'zod';
import type { IncidentDetail } from '@/common/alerting/incident';
import { systemClock } from '@/common/node/system-clock';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { incidentLines } from '../../format/incident-details';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'alerts show',
  summary: 'Show alert details. Needs a token.',
  options: { json: jsonOption },
  arguments: { number: z.string().describe('Alert number from "opsbro alerts list".') },
  async run({ options, arguments: { number }, out, ...tools }) {
    const call = openAlertClient(tools).server();
    const incident = await call<IncidentDetail>('query', 'alerts.one', { id: number });
    if (options.json) out.json(incident);
    else for (const line of incidentLines(incident, out, systemClock.wallMs())) out.line(line);
    return 0;
  },
});
