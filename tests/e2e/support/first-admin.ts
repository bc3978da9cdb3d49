import { join } from 'node:path';
import { request } from 'playwright-core';
import { WAIT_MS_MAX } from './browser';
import { consoleApi } from './console-api';
import { ada } from './dashboard';
import type { Launched } from './launched';
import { until } from './visitor';

export interface FirstAdmin {
  /** A file with the admin's cookies. */
  readonly session: string;
  /** The local agent, which has reported its first metrics. */
  readonly nodeId: string;
}

/** Creates the first account and signs in, without loading a page. Returns the cookie file. */
export async function createAdminSession(launched: Launched): Promise<string> {
  const { url, data, setUpLink } = launched;
  if (setUpLink === undefined) throw new Error('the launcher printed no set-up link');
  await using client = await request.newContext({
    baseURL: url,
    extraHTTPHeaders: { origin: url },
    failOnStatusCode: true,
    timeout: WAIT_MS_MAX,
  });
  const code = new URL(setUpLink).hash.slice(1);
  await client.post('/api/trpc/auth.setUp', { data: { json: { ...ada, code } } });
  const { email, password } = ada;
  await client.post('/api/auth/sign-in/email', { data: { email, password } });
  const session = join(data, 'browser-session.json');
  await client.storageState({ path: session });
  return session;
}

/** Like `createAdminSession`, and waits for the local agent. */
export async function createAdmin(launched: Launched): Promise<FirstAdmin> {
  const session = await createAdminSession(launched);
  const api = consoleApi(launched);
  const nodeId = await until(async () => {
    const { rows } = await api.nodes.list.query({});
    return rows.find(({ vitals }) => vitals.load1 !== null)?.id ?? '';
  }, Boolean);
  return { session, nodeId };
}
