import { z } from 'zod';
import { exportCompliance } from '@/common/compliance-export/export-compliance';
import { defineCommand } from '../../define-command';
import { formatOption } from '../../format-option';
import { jsonOption } from '../../json-option';
import { isOpen, printRules, ruleCountsText } from '../../rule-text';

export default defineCommand({
  path: 'compliance check',
  summary:
    'Look whether this machine keeps the rules of a directory, without agent or server; changes nothing; exit code 1 when it does not.',
  options: {
    json: jsonOption,
    format: formatOption,
  },
  arguments: { directory: z.string().describe('A pack, or a directory of packs.') },
  async run(given) {
    const { options, out } = given;
    const { auditHere } = await import('../../audit-here');
    const audit = await auditHere(given.arguments.directory, given);
    const { faults, reports } = audit;
    if (options.json) out.json({ faults, reports });
    else if (options.format !== 'text') out.write(exportCompliance(audit, options.format));
    else {
      printRules(reports, out, false);
      if (reports.length > 0) out.line();
      out.line(ruleCountsText(reports, out));
    }
    if (!options.json) for (const fault of faults) out.error(fault);
    return faults.length > 0 || reports.some(isOpen) ? 1 : 0;
  },
});
