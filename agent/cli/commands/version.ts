import { version } from '@/agent/platform/version';
import { COMMIT, formatVersion } from '@/common/base/commit';
import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';

export default defineCommand({
  path: 'version',
  summary: 'Print the version. A terminal or --json also shows the commit.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, out }) {
    if (options.json) out.json({ version, commit: COMMIT });
    // Scripts compare the piped output with a version number.
    else out.line(out.isTerminal ? formatVersion(version, COMMIT) : version);
    return 0;
  },
});
