import { AppError } from '@/common/base/errors';
import { type Credentials, checkedUrl } from '@/common/node/remote/credentials';
import { requestServer } from '@/common/node/remote/request-server';

/** Calls a server API procedure with a token's permissions. */
export type CallServer = <Answer>(
  type: 'query' | 'mutation',
  procedure: string,
  input: object,
) => Promise<Answer>;

interface Answered {
  readonly result?: { readonly data?: { readonly json?: unknown } };
  readonly error?: { readonly json: { readonly message: string } };
}

/**
 * A token is never sent unencrypted over a network.
 * @throws {AppError} INVALID for an unsuitable URL; calls throw the server's error or UNREACHABLE
 */
export function serverCall(given: Credentials): CallServer {
  const credentials = { ...given, url: checkedUrl(given.url) };
  return async <Answer>(type: 'query' | 'mutation', procedure: string, input: object) => {
    const words = JSON.stringify({ json: input });
    const request =
      type === 'query'
        ? { path: `${procedure}?input=${encodeURIComponent(words)}` }
        : { path: procedure, body: words };
    const { text } = await requestServer(credentials, { ...request, followsRedirects: true });
    const { result, error }: Answered = JSON.parse(text);
    if (error !== undefined) throw new AppError('FORBIDDEN', error.json.message);
    return result?.data?.json as Answer;
  };
}
