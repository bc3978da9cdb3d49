import type { AnyRouter } from '@trpc/server';
import { getWSConnectionHandler, type WSSHandlerOptions } from '@trpc/server/adapters/ws';
import { WebSocket, type WebSocketServer } from 'ws';

type Encoder = NonNullable<WSSHandlerOptions<AnyRouter>['experimental_encoder']>;

/** Maximum concurrent calls per socket. Reading pauses at the limit. */
const IN_FLIGHT_MAX = 32;
const METHODS: ReadonlySet<unknown> = new Set(['query', 'mutation', 'subscription']);

/** Serves WebSocket calls with backpressure, so that excess requests wait on the client. */
export function serveCalls<Router extends AnyRouter>(
  options: WSSHandlerOptions<Router>,
  wire: Encoder,
) {
  const sockets: WebSocketServer = options.wss;
  sockets.on('connection', (socket, request) => {
    const serve = getWSConnectionHandler({
      ...options,
      experimental_encoder: countingWire(wire, socket),
    });
    serve(socket, request);
  });
  return {
    requestReconnect(): void {
      const message = wire.encode({ id: null, method: 'reconnect' });
      for (const socket of sockets.clients) {
        if (socket.readyState === WebSocket.OPEN) socket.send(message);
      }
    },
  };
}

/**
 * Counts incoming calls and their first responses; a subscription responds when it starts. Frames
 * that tRPC rejects entirely stay counted, since well-behaved clients never send them.
 */
function countingWire(wire: Encoder, socket: Pick<WebSocket, 'pause' | 'resume'>): Encoder {
  const inFlight = new Map<unknown, number>();
  let count = 0;

  function began(message: unknown): void {
    const { id, method } = fieldsOf(message);
    if (id === undefined || id === null || !METHODS.has(method)) return;
    inFlight.set(id, (inFlight.get(id) ?? 0) + 1);
    count += 1;
  }

  function answered(message: unknown): void {
    const { id } = fieldsOf(message);
    const calls = inFlight.get(id);
    if (calls === undefined) return;
    if (calls === 1) inFlight.delete(id);
    else inFlight.set(id, calls - 1);
    count -= 1;
    if (count === IN_FLIGHT_MAX) socket.resume();
  }

  return {
    encode(message) {
      answered(message);
      return wire.encode(message);
    },
    decode(data) {
      const received = wire.decode(data);
      for (const message of Array.isArray(received) ? received : [received]) began(message);
      if (count > IN_FLIGHT_MAX) socket.pause();
      return received;
    },
  };
}

function fieldsOf(message: unknown): { readonly id?: unknown; readonly method?: unknown } {
  return typeof message === 'object' && message !== null ? message : {};
}
