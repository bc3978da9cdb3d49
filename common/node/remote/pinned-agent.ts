import { createHash, type X509Certificate } from 'node:crypto';
import { Agent, type AgentOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';

const CONNECT_MS_MAX = 30_000;

/**
 * @param text the SHA-256 of a public key in base64, with or without curl's `sha256//`
 * @returns undefined if it is malformed
 */
export function parsePin(text: string): string | undefined {
  const hash = Buffer.from(text.replace(/^sha256\/\//, ''), 'base64');
  return hash.length === 32 ? hash.toString('base64') : undefined;
}

export function certificatePin({ publicKey }: X509Certificate): string {
  const key = publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(key).digest('base64');
}

/** Trusts exactly one public key, regardless of CAs. Nothing is sent to any other. */
export class PinnedAgent extends Agent {
  readonly #pin: string;
  readonly #mismatch: () => Error;

  /** @param pin a result of `parsePin` */
  constructor(pin: string, mismatch: () => Error, options: AgentOptions = {}) {
    super(options);
    this.#pin = pin;
    this.#mismatch = mismatch;
  }

  override createConnection(
    options: AgentOptions,
    done: (error: Error | null, socket: Duplex) => void,
  ): null {
    const socket = connect({ ...options, rejectUnauthorized: false });
    // A request's own time limit does not cover a socket that it has not been given yet.
    const limit = AbortSignal.timeout(CONNECT_MS_MAX);
    const onTimeout = (): void => void socket.destroy(new Error('no response'));
    const onDone = (error: Error | null): void => {
      limit.removeEventListener('abort', onTimeout);
      socket.off('error', onDone);
      done(error, socket);
    };
    limit.addEventListener('abort', onTimeout);
    socket.once('error', onDone);
    socket.once('secureConnect', () => {
      const certificate = socket.getPeerX509Certificate();
      if (certificate && certificatePin(certificate) === this.#pin) onDone(null);
      else socket.destroy(this.#mismatch());
    });
    return null;
  }
}
