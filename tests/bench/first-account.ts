import superjson from 'superjson';
import { type Client, createClient } from '@/server/api/client/create-client';
import type { BenchServer } from './bench-server';

const ada = { name: 'Ada', email: 'ada@example.org', password: 'correct horse battery' };

/**
 * Creates the first account and signs in, like the UI.
 * @returns the Cookie header value
 */
export async function firstAccount({ url, setUpLink }: BenchServer): Promise<string> {
  const headers = { origin: url, 'content-type': 'application/json' };
  const ask = async (path: string, body: string) => {
    const answer = await fetch(`${url}${path}`, { method: 'POST', headers, body });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return answer.headers.getSetCookie();
  };
  const code = new URL(setUpLink).hash.slice(1);
  await ask('/api/trpc/auth.setUp', superjson.stringify({ ...ada, code }));
  const { email, password } = ada;
  const cookies = await ask('/api/auth/sign-in/email', JSON.stringify({ email, password }));
  return cookies.map((cookie) => cookie.split(';', 1)[0]).join('; ');
}

/** Creates a token with all scopes for the signed-in user. */
export async function tokenOf({ url }: BenchServer, cookie: string): Promise<string> {
  const wanted = {
    name: 'bench',
    scopes: ['*:read', '*:write'],
    expiresInDays: 1,
    addressRange: '',
  };
  const answer = await fetch(`${url}/api/trpc/tokens.create`, {
    method: 'POST',
    headers: { cookie, origin: url, 'content-type': 'application/json' },
    body: superjson.stringify(wanted),
  });
  const told = await answer.json();
  if (!answer.ok) throw new Error(`no token: ${JSON.stringify(told)}`);
  return superjson.deserialize<{ token: string }>(told.result.data).token;
}

/** An API client with a token for all scopes. */
export async function clientOf(server: BenchServer, cookie: string): Promise<Client> {
  return createClient({ url: server.url, token: await tokenOf(server, cookie) });
}

/** The same cookies for a browser. */
export function cookiesOf(cookie: string, url: string) {
  return cookie.split('; ').map((one) => {
    const [name = '', ...value] = one.split('=');
    return { name, value: decodeURIComponent(value.join('=')), url };
  });
}
