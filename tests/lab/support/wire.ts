import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';

const HOST = '127.0.0.1';

/** A recorded datagram. */
export interface Written {
  readonly from: Plug;
  readonly to: Plug;
  readonly frame: Buffer;
}

/** Everything sent by the initiator of a stream. */
export interface WrittenStream {
  readonly to: Plug;
  readonly chunks: Buffer[];
}

/** A proxy for all traffic to a member. */
export interface Plug {
  readonly address: string;
  readonly socket: Socket;
  readonly server: Server;
  /** Where the member itself listens. */
  port: number;
}

/** Connects local members and records every datagram and stream. */
export class Wire {
  readonly written: Written[] = [];
  readonly streams: WrittenStream[] = [];
  /** Number of streams that are still open. */
  openStreamCount = 0;
  readonly #plugs: Plug[] = [];

  /** @param port of the proxied member */
  async plug(port: number): Promise<Plug> {
    const server = createServer((asker) => {
      const asked = connect(plug.port, HOST);
      for (const end of [asker, asked]) end.on('error', () => undefined);
      const chunks: Buffer[] = [];
      this.streams.push({ to: plug, chunks });
      asker.on('data', (chunk) => chunks.push(chunk));
      this.openStreamCount += 1;
      asked.once('close', () => {
        this.openStreamCount -= 1;
      });
      asker.pipe(asked).pipe(asker);
    });
    // Pick the TCP port first: unlike UDP ports, it stays in use for a minute after a stream.
    server.listen(0, HOST);
    await once(server, 'listening');
    const { port: open } = server.address() as AddressInfo;
    const socket = createSocket('udp4');
    socket.bind(open, HOST);
    await once(socket, 'listening');
    const plug: Plug = { address: `${HOST}:${open}`, socket, server, port };
    socket.on('message', (frame, sender) => {
      const from = this.#plugs.find((one) => one.port === sender.port);
      if (from === undefined) return;
      const written = { from, to: plug, frame };
      this.written.push(written);
      this.pass(written);
    });
    this.#plugs.push(plug);
    return plug;
  }

  /** Delivers it from the address of the original sender. */
  pass({ frame, from, to }: Written): void {
    from.socket.send(frame, to.port, HOST);
  }

  close(): void {
    for (const { server, socket } of this.#plugs) {
      socket.close();
      server.close();
    }
  }
}
