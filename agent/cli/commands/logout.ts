import { existsSync, rmSync } from 'node:fs';
import { parseLoginFile } from '@/common/node/remote/login-file';
import { defineCommand } from '../define-command';

export default defineCommand({
  path: 'logout',
  summary: 'Delete the stored login.',
  options: {},
  arguments: {},
  async run({ environment, out }) {
    const file = environment.remote?.loginFile;
    if (file === undefined || !existsSync(file)) {
      out.line('No login is stored.');
      return 0;
    }
    const { url } = parseLoginFile(file);
    rmSync(file);
    out.line(
      `Logged out of ${url}. The token is valid until you revoke it in Settings → API tokens.`,
    );
    return 0;
  },
});
