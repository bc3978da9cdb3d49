import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { AlertMessage } from '@/common/alerting/alert-message';

/** A notification receiver on a real port. */
export class AlertReceiver implements AsyncDisposable {
  readonly messages: AlertMessage[] = [];
  /** Response status; 0 closes the connection. */
  status = 200;
  /** Response headers. */
  headers: Readonly<Record<string, string>> = {};
  /** Response status overrides by path. */
  readonly refusals = new Map<string, number>();
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
  }

  static async start(port = 0): Promise<AlertReceiver> {
    const receiver: AlertReceiver = new AlertReceiver(
      createServer(async (request, response) => {
        const parts: Buffer[] = [];
        for await (const part of request as AsyncIterable<Buffer>) parts.push(part);
        const status = receiver.refusals.get(request.url ?? '') ?? receiver.status;
        const said = JSON.parse(String(Buffer.concat(parts)));
        // Webhooks wrap the message in an envelope.
        if (status === 200) receiver.messages.push(said.data ?? said);
        if (status === 0) response.destroy();
        else response.writeHead(status, receiver.headers).end('seen');
      }),
    );
    receiver.#server.listen(port, '127.0.0.1');
    await once(receiver.#server, 'listening');
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/alerts`;
  }

  /** Summaries of the received notifications. */
  get titles(): readonly string[] {
    return this.messages.map(({ kind, incidents }) => `${kind}: ${incidents[0]?.title}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
