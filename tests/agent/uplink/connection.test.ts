import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import { Connection } from '@/agent/uplink/connection';
import { AppError } from '@/common/base/errors';
import { wire } from '@/common/protocol/wire';
import { FakeClock } from '../../support/fake-clock';

const CUT = new AppError('UNREACHABLE', 'cut');

let server: WebSocketServer;
let peer: WebSocket;
let connection: Connection;
let accepted: number;

beforeEach(async () => {
  // tRPC waits on timers before it sends or reconnects. Holding them imitates a paused agent.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  accepted = 0;
  server.on('connection', () => {
    accepted += 1;
  });
  connection = new Connection(`ws://127.0.0.1:${port}`, new FakeClock(), undefined);
  [[peer]] = await Promise.all([once(server, 'connection'), connection.opened]);
  await sleep(1);
});

afterEach(() => {
  connection.end(CUT);
  vi.useRealTimers();
  for (const socket of server.clients) socket.terminate();
  server.close();
});

async function runTimers(): Promise<void> {
  for (let round = 0; round < 10; round++) {
    await sleep(2);
    await vi.advanceTimersByTimeAsync(1);
  }
  await sleep(20);
}

const call = () => connection.call('retire', () => connection.client.retire.mutate());

describe.each<[string, () => unknown]>([
  ['call', () => call().catch(() => undefined)],
  [
    'subscription',
    () =>
      connection.client.orders.subscribe(
        {},
        connection.following(() => undefined),
      ),
  ],
])('a connection with an unsent %s stops all work', (_, request) => {
  test.each<[string, () => void]>([
    ['the socket is lost', () => peer.terminate()],
    ['the server closes it', () => peer.close(1008)],
    ['the server sends an invalid frame', () => peer.send('hello')],
    ['the agent closes it', () => connection.end(CUT)],
  ])('when %s', async (_, end) => {
    void request();
    end();
    await connection.ended;
    await runTimers();
    expect(vi.getTimerCount()).toBe(0);
  });
});

test('a request to reconnect opens no second socket, which would be unauthenticated', async () => {
  peer.send(wire.encode({ id: null, method: 'reconnect' }));
  await runTimers();
  expect(accepted).toBe(1);
});
