import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { formatAgo } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'alerts silences',
  summary: 'List active and scheduled silences on this node, or all with a token.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, out, ...tools }) {
    const rows = await openAlertClient(tools).silences();
    if (options.json) out.json(rows);
    else if (rows.length === 0) out.line('No active or scheduled silences.');
    else {
      const nowMs = systemClock.wallMs();
      await out.table({
        columns: [
          { title: 'id' },
          { title: 'type' },
          { title: 'state' },
          { title: 'starts' },
          { title: 'ends' },
          { title: 'repeats' },
          { title: 'author' },
          { title: 'alerts', align: 'right' },
          { title: 'reason', flexible: true },
        ],
        rows: rows.map(({ id, kind, state, window, recurrence, createdBy, holding, reason }) => [
          id,
          kind,
          state === 'coming' ? 'scheduled' : state,
          window === null ? '' : formatAgo(window.startMs, nowMs),
          window === null ? '' : formatAgo(window.endMs, nowMs),
          recurrence?.rule ?? '',
          createdBy,
          String(holding),
          reason,
        ]),
      });
      for (const { id, recurrence, warnings = [] } of rows)
        for (const warning of [...recurrenceWarnings(recurrence), ...warnings])
          out.error(`Warning: ${id}: ${warning}`);
    }
    return 0;
  },
});
