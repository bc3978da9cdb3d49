import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { AlertMessage } from '@/common/alerting/alert-message';

/** Somebody's program that takes messages, on a real port. */
export class AlertReceiver implements AsyncDisposable {
  readonly messages: AlertMessage[] = [];
  /** What it answers; 0 hangs up. */
  status = 200;
  /** What it answers on some paths. */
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
        // Webhooks have an envelope around it.
        if (status === 200) receiver.messages.push(said.data ?? said);
        if (status === 0) response.destroy();
        else response.writeHead(status).end('seen');
      }),
    );
    receiver.#server.listen(port, '127.0.0.1');
    await once(receiver.#server, 'listening');
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/alerts`;
  }

  /** What it was told, as a person would sum it up. */
  get titles(): readonly string[] {
    return this.messages.map(({ kind, incidents }) => `${kind}: ${incidents[0]?.title}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
