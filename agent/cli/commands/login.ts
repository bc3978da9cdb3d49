import { existsSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { z } from 'zod';
import { serverCall } from '@/agent/uplink/server-api/server-call';
import type { User } from '@/common/admin/user';
import { decodeInput } from '@/common/base/decode-text';
import { AppError } from '@/common/base/errors';
import {
  type Credentials,
  checkedPin,
  checkedToken,
  checkedUrl,
} from '@/common/node/remote/credentials';
import { type Login, parseLoginFile, writeLogin } from '@/common/node/remote/login-file';
import type { RemoteSettings } from '@/common/node/remote/remote-settings';
import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';
import { choosePin } from '../login/choose-pin';
import { prompt } from '../login/prompt';
import type { Output } from '../output';
import { UsageError } from '../usage-error';

export default defineCommand({
  path: 'login',
  summary: "Store a server's address, certificate pin and an API token.",
  options: {
    pin: z.string().optional().describe('Pin of a self-signed certificate. Default: ask.'),
    json: jsonOption,
  },
  arguments: {
    url: z
      .string()
      .optional()
      .describe(
        'Default: OPSBRO_URL, or the stored address. The token is read from standard input, or from OPSBRO_TOKEN if this is OPSBRO_URL.',
      ),
  },
  async run({ options, arguments: given, environment: { remote = {} }, out }) {
    const file = remote.loginFile;
    if (file === undefined) throw new UsageError('Set HOME or OPSBRO_LOGIN_FILE to store a login.');
    const stored = existsSync(file) ? parseLoginFile(file) : undefined;
    const credentials = await askCredentials({ ...given, ...options }, remote, stored, out);
    const { url, pin } = credentials;
    const user = await serverCall(credentials)<User | null>('query', 'auth.me', {});
    if (user === null) throw new AppError('UNAUTHENTICATED', TOKEN_DROPPED);
    writeLogin(file, credentials);
    if (options.json) out.json({ url, user, pin: pin ?? null, file });
    else out.line(`Logged in to ${url} as ${user.email} (${user.role}). Stored in ${file}.`);
    if (remote.token !== undefined || checkedUrl(remote.url ?? url) !== url)
      out.error(
        'Warning: OPSBRO_URL and OPSBRO_TOKEN take precedence. Unset them to use the login.',
      );
    return 0;
  },
});

const TOKEN_DROPPED =
  'The server received no token. Use its address without a redirect, and let its proxy forward the Authorization header.';

async function askCredentials(
  given: Pick<RemoteSettings, 'url' | 'pin'>,
  remote: RemoteSettings,
  stored: Login | undefined,
  out: Output,
): Promise<Credentials> {
  const address = given.url ?? remote.url ?? stored?.url;
  if (address === undefined)
    throw new UsageError('Specify the server, as in "opsbro login https://ops.example.org:7788".');
  const url = checkedUrl(address);
  // The variables of one server must not be sent to another.
  const variables = checkedUrl(remote.url ?? url) === url ? remote : {};
  const known = given.pin ?? variables.pin ?? (stored?.url === url ? stored.pin : undefined);
  const pin = known === undefined ? await choosePin(url, out) : checkedPin(known);
  const token = checkedToken(variables.token ?? (await readToken()));
  return { url, token, pin, tokenSource: variables.token === undefined ? 'login' : 'variable' };
}

async function readToken(): Promise<string> {
  if (process.stdin.isTTY) return prompt('API token: ', { isSecret: true });
  return decodeInput(await buffer(process.stdin), 'The token');
}
