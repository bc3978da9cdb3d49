import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** One state change in a notification, which can batch several incidents. */
export interface Notified {
  readonly receivedMs: number;
  /** The title and text that a person reads. */
  readonly message: string;
  /** The number of its alert. */
  readonly alert: string;
  readonly kind: string;
  readonly nodeName: string;
  readonly check: string;
  readonly item?: string;
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly isGone?: boolean;
}

/** Receives notifications, and saves each as a line of JSON. */
export async function startWebhook(address: string, logPath: string) {
  const changes: Notified[] = [];
  writeFileSync(logPath, '');
  const server = createServer(async (request, response) => {
    const body = JSON.parse(await text(request));
    const received = new Date();
    appendFileSync(
      logPath,
      `${JSON.stringify({ received, sender: request.socket.remoteAddress, body })}\n`,
    );
    for (const incident of body.data.incidents) {
      for (const change of incident.changes) {
        const message = `${incident.title}\n${change.text}`;
        changes.push({ ...change, alert: incident.id, message, receivedMs: received.getTime() });
      }
    }
    response.end();
  }).listen(0, address);
  await once(server, 'listening');
  return {
    url: `http://${address}:${(server.address() as AddressInfo).port}/`,
    changes,
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
    },
  };
}

export function describeChange({ nodeName, check, item = '', from, to, text }: Notified): string {
  return `${nodeName} ${check} ${item} ${from} → ${to}: ${text}`;
}
