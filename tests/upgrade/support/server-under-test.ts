import { join } from 'node:path';
import { expect } from 'vitest';
import { type ConsoleClient, createConsoleClient } from '@/server/api/console/console-client';
import { CURRENT } from './paths';
import {
  cliJson,
  type Program,
  startProgram,
  type Untyped,
  untilReady,
  type Variables,
} from './processes';
import { WITHOUT_DASHBOARD } from './without-dashboard';

export const PASSWORD = 'granite-orbit-walnut-4711';

/** A server data directory and port that either version can run on. */
export class ServerUnderTest {
  readonly url: string;
  readonly variables: Record<string, string>;
  readonly directory: string;
  installation: string;
  /** Whether the current build serves pages. Releases are built without them. */
  hasDashboard = false;
  /** The administrator's session. */
  cookie = '';
  readonly #console: ConsoleClient;
  #program: Program | undefined;

  constructor(installation: string, directory: string, port: number) {
    this.installation = installation;
    this.directory = directory;
    this.#console = createConsoleClient(join(directory, 'server'), 'test');
    this.url = `http://127.0.0.1:${port}`;
    this.variables = {
      OPSBRO_DATA: directory,
      OPSBRO_PORT: String(port),
      OPSBRO_BACKUP_INTERVAL: '0s',
    };
  }

  async start(): Promise<void> {
    const flags = this.installation === CURRENT && !this.hasDashboard ? [WITHOUT_DASHBOARD] : [];
    const main = join(this.installation, 'dist/server/main.mjs');
    this.#program = startProgram([...flags, main], this.variables);
    await untilReady(this.#program, async () => {
      expect((await fetch(`${this.url}/readyz`)).status).toBe(200);
      await this.#console.pid();
    });
  }

  async stop(): Promise<void> {
    await this.#program?.stop();
  }

  cli(...args: string[]): Promise<Untyped> {
    return cliJson(this.installation, ['server', ...args], this.variables);
  }

  /** Like `opsbro server call`, without the cost of a process. */
  call(path: string, input?: object): Promise<Untyped> {
    return this.#console.call(path, input);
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
