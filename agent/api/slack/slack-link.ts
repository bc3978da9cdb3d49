import WebSocket from 'ws';
import { isLoopback } from '@/common/alerting/channels/loopback';
import type { Cancel, Clock } from '@/common/base/clock';
import { readEnvelope, type SlackEnvelope } from './slack-envelope';

const HANDSHAKE_MS = 15_000;
/** Slack pings every few seconds. */
const SILENCE_MS = 90_000;
const BYTES_MAX = 1_048_576;

/** One Socket Mode connection. It does not reconnect. */
export class SlackLink {
  /** Resolves with the close reason. */
  readonly ended: Promise<string>;
  readonly #socket: WebSocket;
  readonly #clock: Clock;
  #cancel: Cancel = () => undefined;

  /**
   * @param url the connection URL from Slack
   * @param take receives each acknowledged envelope
   * @throws {Error} for an unencrypted URL, except on loopback
   */
  constructor(url: string, clock: Clock, take: (envelope: SlackEnvelope) => void) {
    const { protocol, hostname } = new URL(url);
    if (protocol !== 'wss:' && !isLoopback(hostname))
      throw new Error('Slack returned no wss:// URL.');
    this.#clock = clock;
    this.#socket = new WebSocket(url, { handshakeTimeout: HANDSHAKE_MS, maxPayload: BYTES_MAX });
    this.ended = new Promise((resolve) => {
      this.#socket.on('error', ({ message }) => resolve(message));
      this.#socket.on('close', (code) => resolve(`connection closed (${code})`));
    });
    this.#socket.on('ping', () => this.#markActive());
    this.#socket.on('message', (data) => {
      this.#markActive();
      const envelope = readEnvelope(String(data));
      if (envelope === undefined) return;
      if (envelope.id !== undefined)
        this.#socket.send(JSON.stringify({ envelope_id: envelope.id }));
      take(envelope);
    });
    this.#markActive();
  }

  close(): void {
    this.#cancel();
    this.#socket.terminate();
  }

  #markActive(): void {
    this.#cancel();
    this.#cancel = this.#clock.after(SILENCE_MS, () => this.close());
  }
}
