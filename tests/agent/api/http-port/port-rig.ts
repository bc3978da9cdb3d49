import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { type RequestOptions, request as requestSecurely } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { BuiltAgent } from '../../cli/built-agent';

export interface Heard {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Starts another agent of that build with these settings. */
export async function startWith(built: BuiltAgent, folder: string, settings: object) {
  const data = join(built.directory, folder);
  mkdirSync(data, { mode: 0o700 });
  writeFileSync(join(data, 'agent.yaml'), JSON.stringify(settings));
  const child = await built.startAt(data);
  return { data, child };
}

/** Uses TLS if the options name a CA. */
export async function ask(options: RequestOptions, body = ''): Promise<Heard> {
  const send = options.ca === undefined ? request : requestSecurely;
  const outgoing = send({ host: '127.0.0.1', agent: false, ...options }).end(body);
  const [answer] = (await once(outgoing, 'response')) as [IncomingMessage];
  return { status: answer.statusCode ?? 0, headers: answer.headers, text: await text(answer) };
}
