import { isIP } from 'node:net';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { asciiHost } from '@/common/base/ascii-host';
import { addressText } from '../network/service-address';
import { serviceError } from '../network/service-error';
import { type PeerChain, peerChain } from './certificate-expiry';
import type { ProbeFinding, ProbeRun } from './run-probes';

export interface TlsProbe {
  readonly host: string;
  readonly port: number;
  /** The name sent in SNI, which the certificate must match. */
  readonly servername: string;
  /** Certificates in PEM that are trusted in place of those of the system. */
  readonly ca?: string | undefined;
}

export interface TlsFinding extends ProbeFinding {
  readonly handshakeMs: number;
  /** Why the chain is untrusted, if it is. */
  readonly distrust: string | undefined;
  /** Why the certificate does not match the name. */
  readonly misnamed: string | undefined;
  /** Milliseconds since the epoch. */
  readonly validToMs: number;
  readonly chain: PeerChain;
  readonly protocol: string;
  readonly subject: string;
  readonly issuer: string;
  readonly fingerprint: string;
}

/**
 * Performs a handshake and reads the certificate, even an invalid one. Sends nothing else.
 * @throws {ServiceError} if the handshake fails
 */
export async function probeTls(probe: TlsProbe, run: ProbeRun): Promise<TlsFinding> {
  const { host, port, ca } = probe;
  const servername = asciiHost(probe.servername).replace(/\.$/, '');
  const { nowMs, signal } = run;
  const { connect, checkServerIdentity } = await import('node:tls');
  const beganMs = nowMs();
  const socket = connect({
    host,
    port,
    ...(isIP(servername) === 0 && { servername }),
    ...(ca !== undefined && { ca }),
    // Validated below, because the probe must report invalid certificates.
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  const giveUp = () => socket.destroy(new Error('timed out'));
  signal.addEventListener('abort', giveUp);
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('secureConnect', resolve).on('error', reject);
      socket.once('close', () => reject(new Error('connection closed during the handshake')));
    });
    const chain = peerChain(socket);
    const [certificate] = chain.certificates;
    if (certificate === undefined || !Number.isFinite(Date.parse(certificate.valid_to))) {
      throw new Error('no certificate presented');
    }
    return {
      up: 1,
      handshakeMs: nowMs() - beganMs,
      chain,
      distrust: distrustOf(socket),
      misnamed: checkServerIdentity(servername, certificate)?.message,
      ...describeCertificate(certificate),
      protocol: socket.getProtocol() ?? '',
    };
  } catch (cause) {
    throw serviceError(addressText({ host, port }), cause, signal);
  } finally {
    signal.removeEventListener('abort', giveUp);
    socket.destroy();
  }
}

const REASONS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'certificate or issuer has expired',
  CERT_NOT_YET_VALID: 'certificate is not valid yet',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  SELF_SIGNED_CERT_IN_CHAIN: 'untrusted issuer',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'untrusted issuer',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'missing intermediate certificates',
  CERT_REVOKED: 'certificate was revoked',
};

function distrustOf({ authorized, authorizationError }: TLSSocket): string | undefined {
  if (authorized) return undefined;
  const cause: unknown = authorizationError;
  const code = String(Object(cause).code ?? cause);
  return REASONS[code] ?? code;
}

function describeCertificate({ valid_to, subject, issuer, fingerprint256 }: PeerCertificate) {
  const nameOf = (name: PeerCertificate['subject'] | undefined) =>
    [name?.CN ?? name?.O ?? ''].flat().join(', ').slice(0, 200);
  return {
    validToMs: Date.parse(valid_to),
    subject: nameOf(subject),
    issuer: nameOf(issuer),
    fingerprint: fingerprint256 ?? '',
  };
}
