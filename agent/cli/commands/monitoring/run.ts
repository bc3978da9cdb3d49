import { z } from 'zod';
import { withStandardNames } from '@/common/base/standard-names';
import { defineCommand } from '../../define-command';
import { checkNote, reportStateText } from '../../format/check-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'monitoring run',
  summary: 'Run a check now. Exits 1 if not OK.',
  options: { json: jsonOption },
  arguments: { name: z.string().describe('A check, such as linux.memory.') },
  async run({ options, arguments: { name }, agent, out }) {
    const check = await (await agent()).runCheck(name);
    if (options.json) out.json(withStandardNames(check, ['way']));
    else out.line(`${reportStateText(check, out)} ${check.id}: ${checkNote(check)}`);
    return check.state === 'ok' ? 0 : 1;
  },
});
