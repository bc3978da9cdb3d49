import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import pg from 'pg';
import { startSwitch } from '../../support/snmp-agents';
import { AgentUnderTest } from './agent-under-test';
import { reservePort } from './reserve-port';
import { ServerUnderTest } from './server-under-test';

export interface ReceivedRequest {
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Owns the temporary directory, processes and HTTP receivers of one test file. */
export class Deployment {
  readonly directory = realpathSync(mkdtempSync(join(tmpdir(), 'opsbro-upgrade-')));
  readonly webhooks: ReceivedRequest[] = [];
  readonly #running: { stop(): Promise<unknown> }[] = [];
  readonly #postgresUrl: string | undefined;

  /** With the URL of a PostgreSQL instance, each server gets an empty database there. */
  constructor(postgresUrl?: string) {
    this.#postgresUrl = postgresUrl;
  }

  async server(installation: string, name: string, port?: number): Promise<ServerUnderTest> {
    const server = new ServerUnderTest(
      installation,
      join(this.directory, name),
      port ?? (await reservePort()),
    );
    if (this.#postgresUrl !== undefined)
      server.variables.DATABASE_URL = await createDatabase(this.#postgresUrl);
    this.#running.push(server);
    return server;
  }

  agent(installation: string, name: string): AgentUnderTest {
    const agent = new AgentUnderTest(installation, join(this.directory, name));
    this.#running.push(agent);
    return agent;
  }

  /** Returns the receiver's URL. */
  receiveWebhooks(): Promise<string> {
    return this.receive(this.webhooks);
  }

  /** Returns a URL whose requests are added to the list. */
  async receive(requests: ReceivedRequest[]): Promise<string> {
    const receiver = createServer((request, response) => {
      void text(request).then((body) => {
        requests.push({ headers: request.headers, body });
        response.end();
      });
    }).listen(0, '127.0.0.1');
    await once(receiver, 'listening');
    this.#running.push({ stop: () => once(receiver.close(), 'close') });
    return `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
  }

  /** Returns the address of an SNMP agent with these ports. */
  async snmpSwitch(ports: readonly string[]): Promise<string> {
    const device = await startSwitch(ports);
    this.#running.push({ stop: async () => device[Symbol.asyncDispose]() });
    return device.address;
  }

  async close(): Promise<void> {
    await Promise.all(this.#running.splice(0).map((part) => part.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Returns the URL of an empty database. */
export async function createDatabase(postgresUrl: string): Promise<string> {
  const name = randomUUID();
  const client = new pg.Client(postgresUrl);
  await client.connect();
  await client.query(`CREATE DATABASE "${name}"`).finally(() => client.end());
  return new URL(name, postgresUrl).href;
}
