import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Fetch } from '@/common/node/http-client';

export interface Received {
  readonly method: string;
  /** The URL before it was redirected to this receiver. */
  readonly url: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface Answer {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** A real HTTP server that stands in for any notification service. */
export async function startReceiver(answer: (received: Received) => Answer = () => ({})) {
  const received: Received[] = [];
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { method = '', headers, url: path = '' } = request;
      const url = String(headers['x-meant-for']);
      const one = { method, url, path, headers, body: Buffer.concat(chunks).toString('utf8') };
      received.push(one);
      const { status = 200, headers: own = {}, body = '{}' } = answer(one);
      response.writeHead(status, own).end(body);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const led: Fetch = (url, init) => {
    const { pathname, search } = new URL(url);
    const headers = { ...(init.headers as Record<string, string>), 'x-meant-for': url };
    return fetch(`http://127.0.0.1:${port}${pathname}${search}`, { ...init, headers });
  };
  return {
    received,
    port,
    fetch: led,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
