import type { Duplex } from 'node:stream';
import { AppError } from '@/common/base/errors';
import { ByteReader } from '../gossip/codec/byte-reader';
import { ByteWriter } from '../gossip/codec/byte-writer';
import { unlessMalformed } from '../gossip/codec/packet-codec';
import { STREAM_FAILURES } from '../gossip/stream-failure';
import type { TunnelGate, TunnelOpening, TunnelTransport } from '../tunnel/tunnel-wire';
import { parseSocketAddress } from './socket-address';
import { requestByStream, type StreamClientOptions, type StreamResult } from './stream-client';
import type { IncomingRequest } from './stream-server';

/** A relay that takes longer is too busy to carry a tunnel. */
const OPEN_TIMEOUT_MS = 5_000;
const REASON_LENGTH_MAX = 512;

export interface TunnelStreamsOptions extends StreamClientOptions {
  /** The zone whose key encrypts the open requests. */
  readonly zone: string;
}

/**
 * Tunnels on the gossip port. An encrypted request opens one; once accepted, the stream carries raw
 * bytes.
 */
export class TunnelStreams implements TunnelTransport {
  readonly #options: TunnelStreamsOptions;
  #gate: TunnelGate | undefined;

  constructor(options: TunnelStreamsOptions) {
    this.#options = options;
  }

  serve(gate: TunnelGate): void {
    this.#gate = gate;
  }

  open(to: string, { hops }: TunnelOpening, signal: AbortSignal): Promise<Duplex> {
    const address = parseSocketAddress(to);
    const { zone } = this.#options;
    return new Promise((resolve, reject) => {
      const fail = (reason: string) =>
        reject(
          new AppError(
            'UNREACHABLE',
            `Failed to open a tunnel through the relay at ${to}: ${reason}.`,
          ),
        );
      if (address === undefined) return fail('invalid address');
      const body = { purpose: 'tunnel', bytes: Uint8Array.of(hops) } as const;
      const request = { to: address, zone, body, timeoutMs: OPEN_TIMEOUT_MS };
      const giveUp = requestByStream(request, this.#options, (answer) => {
        signal.removeEventListener('abort', giveUp);
        if (typeof answer === 'string') return fail(STREAM_FAILURES[answer]);
        const refusal = refusalIn(answer);
        if (refusal === '') return resolve(answer.socket);
        answer.socket.destroy();
        reject(
          new AppError(
            'FORBIDDEN',
            `Failed to open a tunnel through the relay at ${to}: ${refusal}`,
          ),
        );
      });
      signal.addEventListener('abort', giveUp, { once: true });
      if (signal.aborted) giveUp();
    });
  }

  /** @returns the response for `StreamServer`; undefined for an invalid request */
  handleRequest({ from, isStale, body, take }: IncomingRequest): Uint8Array | 'taken' | undefined {
    const [hops] = body.bytes;
    if (hops === undefined || body.bytes.length !== 1 || isStale) return undefined;
    const opening = { hops };
    const gate = this.#gate;
    const refusal = gate?.refusal(from, opening) ?? (gate === undefined ? 'No relay.' : undefined);
    if (refusal !== undefined) return refusalBytes(refusal);
    gate?.pass(from, opening, take(refusalBytes('')));
    return 'taken';
  }
}

function refusalBytes(reason: string): Uint8Array {
  const out = new ByteWriter();
  out.text(reason.slice(0, REASON_LENGTH_MAX));
  return out.done();
}

/** Empty if the tunnel was accepted. */
function refusalIn({ bytes }: StreamResult): string {
  const read = unlessMalformed(() => new ByteReader(bytes).text(REASON_LENGTH_MAX));
  return read ?? 'Invalid response.';
}
