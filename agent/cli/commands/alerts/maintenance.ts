import { z } from 'zod';
import { formatAgo } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'alerts maintenance',
  summary: 'Show maintenance status. Exits 2 if not in maintenance.',
  options: {
    node: z.string().default('.').describe('Node name. Default: this node. Others need a token.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options: { node, json }, out, ...tools }) {
    const maintenance = await openAlertClient(tools).maintenance(node);
    if (json) out.json(maintenance);
    else if (maintenance === null) out.line('Not in maintenance.');
    else {
      const { untilMs, by, reason } = maintenance;
      out.line(
        `In maintenance, ends ${formatAgo(untilMs, systemClock.wallMs())}: ${reason} (${by})`,
      );
    }
    return maintenance === null ? 2 : 0;
  },
});
