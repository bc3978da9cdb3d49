import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { AppError } from '@/common/base/errors';
import { type BindingKind, EXPORTER_BYTES, EXPORTER_LABEL } from '@/common/protocol/session';

/** The channel binding for this connection's proofs. */
export interface Channel {
  readonly kind: BindingKind;
  /** Keying material of the TLS connection for `exporter`, else empty. */
  readonly binding: Uint8Array;
  /** The SHA-256 fingerprint of the peer's certificate, for `exporter`. */
  readonly certificate?: string;
}

/** Node.js trusts a private CA only if configured to, even when the host does. */
export const PROXY_HINT =
  'If that is your own proxy, add its CA certificate to NODE_EXTRA_CA_CERTS.';

/**
 * A publicly trusted certificate is sufficient, because a proxy may terminate TLS. Otherwise the
 * server's proof must be bound to this connection, which defeats interception.
 * @throws {AppError} UNAUTHENTICATED if TLS provides no binding material
 */
export function channelOf(socket: Socket): Channel {
  if (!(socket instanceof TLSSocket) || socket.authorized) {
    return { kind: 'none', binding: new Uint8Array() };
  }
  if (socket.getProtocol() !== 'TLSv1.3') {
    throw new AppError(
      'UNAUTHENTICATED',
      `The connection has ${socket.getProtocol() ?? 'no TLS'} and an untrusted certificate; TLS 1.3 is needed to authenticate the server. The connection may be intercepted. ${PROXY_HINT}`,
    );
  }
  const binding = socket.exportKeyingMaterial(EXPORTER_BYTES, EXPORTER_LABEL, Buffer.alloc(0));
  const certificate = socket.getPeerCertificate().fingerprint256;
  return { kind: 'exporter', binding: new Uint8Array(binding), certificate };
}
