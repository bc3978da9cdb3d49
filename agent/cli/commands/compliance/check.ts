import { z } from 'zod';
import { exportCompliance } from '@/common/compliance/export/export-compliance';
import { defineCommand } from '../../define-command';
import { isOpen, printRules, ruleCountsText } from '../../format/rule-text';
import { formatOption } from '../../format-option';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'compliance check',
  summary:
    'Audit this host against a directory of rules, without an agent. Exits 1 if not compliant.',
  options: {
    json: jsonOption,
    format: formatOption,
  },
  arguments: { directory: z.string().describe('A pack, or a directory of packs.') },
  async run(given) {
    const { options, out } = given;
    const { auditLocally } = await import('../../audit-locally');
    const audit = await auditLocally(given.arguments.directory, given);
    const { faults, warnings, reports } = audit;
    if (options.json) out.json({ faults, warnings, reports });
    else if (options.format !== 'text') out.write(exportCompliance(audit, options.format));
    else {
      printRules(reports, out, false);
      if (reports.length > 0) out.line();
      out.line(ruleCountsText(reports, out));
    }
    const problems = [...faults, ...warnings.map((warning) => `Warning: ${warning}`)];
    if (!options.json) for (const problem of problems) out.error(problem);
    return faults.length > 0 || reports.some(isOpen) ? 1 : 0;
  },
});
