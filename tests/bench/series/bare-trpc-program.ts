import type { AddressInfo } from 'node:net';
import { initTRPC } from '@trpc/server';
import { applyWSSHandler } from '@trpc/server/adapters/ws';
import { WebSocketServer } from 'ws';
import type { Report } from '@/common/protocol/report';
import { wire } from '@/common/protocol/wire';

/**
 * Bare tRPC over WebSocket: acknowledges reports without validating or storing them. Reports its
 * port.
 */
const t = initTRPC.create({ isDev: false });
const router = t.router({
  report: t.procedure
    .input((given) => given as Report)
    .mutation(({ input: { epoch, sequence } }) => ({ epoch, sequence })),
});
const wss = new WebSocketServer({ host: '127.0.0.1', port: 0, perMessageDeflate: false });
applyWSSHandler({ wss, router, experimental_encoder: wire });
wss.on('listening', () => process.send?.((wss.address() as AddressInfo).port));
process.on('disconnect', () => process.exit());
