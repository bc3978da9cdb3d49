import { version } from '@/agent/platform/version';
import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';

export default defineCommand({
  path: 'version',
  summary: 'Print the version.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, out }) {
    if (options.json) out.json({ version });
    else out.line(version);
    return 0;
  },
});
