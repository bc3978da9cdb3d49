import { z } from 'zod';
import { withStandardNames } from '@/common/base/standard-names';
import { defineCommand } from '../../define-command';
import { checkNote, checkStateText } from '../../format/check-text';
import { explanationLines } from '../../format/explanation-lines';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'monitoring explain',
  summary: 'Evaluate a check and explain the result.',
  options: { json: jsonOption },
  arguments: { name: z.string().describe('A check, such as linux.memory.') },
  async run({ options, arguments: { name }, agent, out }) {
    const explained = await (await agent()).explainCheck(name);
    if (options.json) {
      out.json(withStandardNames(explained, ['report.way']));
      return 0;
    }
    const { report, parts } = explained;
    out.line(
      `${checkStateText(report.state, out)} ${out.paint('bold', report.id)}: ${report.summary}`,
    );
    out.line(checkNote(report));
    out.line(out.paint('dim', `${report.path} (pack ${report.pack}, level ${report.level})`));
    for (const { key, explanation } of parts) {
      out.line();
      out.line(out.paint('bold', key));
      for (const line of explanationLines(explanation, out)) out.line(`  ${line}`);
    }
    return 0;
  },
});
