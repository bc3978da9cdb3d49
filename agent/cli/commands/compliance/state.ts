import { hostname } from 'node:os';
import { z } from 'zod';
import { exportCompliance } from '@/common/compliance-export/export-compliance';
import type { ComplianceReport } from '@/common/domain/compliance';
import { AppError } from '@/common/errors';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { formatOption } from '../../format-option';
import { jsonOption } from '../../json-option';
import { printRules, ruleCountsText } from '../../rule-text';

export default defineCommand({
  path: 'compliance state',
  summary: 'Say how this machine stands with its rules, what is not as it shall be first.',
  options: { json: jsonOption, format: formatOption },
  arguments: { name: z.string().optional().describe('A file of rules, such as linux.passwd.') },
  async run({ options, arguments: { name }, agent, out }) {
    const all = await (await agent()).compliance();
    const reports = name === undefined ? all : [named(all, name)];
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

/** By its id, by the name of its file, or as its file calls it. */
function named(reports: readonly ComplianceReport[], name: string): ComplianceReport {
  const found =
    reports.find(({ id }) => id === name) ??
    reports.find(({ id, summary }) => id.endsWith(`.${name}`) || summary === name);
  if (found !== undefined) return found;
  const known = reports.map(({ id }) => id).join(', ') || 'none';
  throw new AppError('NOT_FOUND', `There is no file of rules ${name}; there are: ${known}.`);
}
