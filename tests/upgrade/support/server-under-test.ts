import { join } from 'node:path';
import { expect } from 'vitest';
import {
  cliJson,
  type Program,
  startProgram,
  type Untyped,
  untilReady,
  type Variables,
} from './processes';

export const PASSWORD = 'granite-orbit-walnut-4711';

/** A server data directory and port that either version can run on. */
export class ServerUnderTest {
  readonly url: string;
  readonly variables: Record<string, string>;
  installation: string;
  /** The administrator's session. */
  cookie = '';
  #program: Program | undefined;

  constructor(installation: string, directory: string, port: number) {
    this.installation = installation;
    this.url = `http://127.0.0.1:${port}`;
    this.variables = {
      OPSBRO_DATA: directory,
      OPSBRO_PORT: String(port),
      OPSBRO_BACKUP_INTERVAL: '0s',
    };
  }

  async start(): Promise<void> {
    this.#program = startProgram([join(this.installation, 'dist/server/main.mjs')], this.variables);
    await untilReady(this.#program, async () => {
      expect((await fetch(`${this.url}/readyz`)).status).toBe(200);
    });
  }

  async stop(): Promise<void> {
    await this.#program?.stop();
  }

  cli(...args: string[]): Promise<Untyped> {
    return cliJson(this.installation, ['server', ...args], this.variables);
  }

  /** Returns the session cookie. */
  async signIn(email: string): Promise<string> {
    const response = await this.post('/api/auth/sign-in/email', { email, password: PASSWORD }, '');
    expect(response.status, await response.text()).toBe(200);
    return response.headers
      .getSetCookie()
      .map((cookie) => cookie.split(';')[0])
      .join('; ');
  }

  post(path: string, body: object, cookie = this.cookie): Promise<Response> {
    const headers = { 'content-type': 'application/json', origin: this.url, cookie };
    return fetch(this.url + path, { method: 'POST', headers, body: JSON.stringify(body) });
  }

  async query(
    path: string,
    json?: object,
    headers: Variables = { cookie: this.cookie },
  ): Promise<Untyped> {
    const search =
      json === undefined ? '' : `?input=${encodeURIComponent(JSON.stringify({ json }))}`;
    return unwrap(await fetch(`${this.url}/api/trpc/${path}${search}`, { headers }));
  }

  /** Deploys changes to all nodes. */
  async push(changes: readonly object[]): Promise<Untyped> {
    const scope = 'global';
    const { revision: base } = await this.query('packs.files', { scope });
    return this.mutate('packs.push', { scope, base, changes, reason: 'test' });
  }

  async mutate(path: string, json: object): Promise<Untyped> {
    return unwrap(await this.post(`/api/trpc/${path}`, { json }));
  }
}

async function unwrap(response: Response): Promise<Untyped> {
  const text = await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status} from ${response.url}: ${text}`);
  return JSON.parse(text).result.data.json;
}
