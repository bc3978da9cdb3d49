import { version } from '@/agent/platform/version';
import { COMMIT, formatVersion } from '@/common/base/commit';
import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';

export default defineCommand({
  path: 'version',
  summary: 'Print the version and the commit of the build.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, out }) {
    if (options.json) out.json({ version, commit: COMMIT });
    else out.line(formatVersion(version, COMMIT));
    return 0;
  },
});
