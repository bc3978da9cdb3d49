import { hostname } from 'node:os';
import { z } from 'zod';
import { exportCompliance } from '@/common/compliance/export/export-compliance';
import { findReport } from '@/common/compliance/find-report';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { printRules, ruleCountsText } from '../../format/rule-text';
import { formatOption } from '../../format-option';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'compliance state',
  summary: 'Show compliance status, failing rules first.',
  options: { json: jsonOption, format: formatOption },
  arguments: { name: z.string().optional().describe('A rule set, such as linux.passwd.') },
  async run({ options, arguments: { name }, agent, out }) {
    const all = await (await agent()).compliance();
    const reports = name === undefined ? all : [findReport(all, name, 'Rule set')];
    if (options.json) {
      out.json(reports);
      return 0;
    }
    if (options.format !== 'text') {
      const state = { host: hostname(), atMs: systemClock.wallMs(), reports };
      out.write(exportCompliance(state, options.format));
      return 0;
    }
    printRules(reports, out, name !== undefined);
    if (reports.length > 0) out.line();
    out.line(ruleCountsText(reports, out));
    return 0;
  },
});
