import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { PeerCertificate, TLSSocket } from 'node:tls';

export interface PeerChain {
  /** The server's certificate, followed by its issuers. */
  readonly certificates: readonly PeerCertificate[];
  readonly isVerified: boolean;
}

export interface ChainExpiry {
  readonly atMs: number;
  /** Set if an issuer expires before the server's own certificate. */
  readonly issuer?: string;
}

let defaultRoots: Promise<X509Certificate[]> | undefined;

export function peerChain(socket: TLSSocket): PeerChain {
  const certificates: PeerCertificate[] = [];
  let next = socket.getPeerCertificate(true);
  // A root is its own issuer.
  while (next?.raw !== undefined && !certificates.includes(next)) {
    certificates.push(next);
    next = next.issuerCertificate;
  }
  return { certificates, isVerified: socket.authorized };
}

/**
 * The earliest expiry on the path to the first trusted root. Cross-signatures beyond it do not count.
 * @param ca trusted certificates in PEM, in place of the default roots
 */
export async function chainExpiry(
  { certificates, isVerified }: PeerChain,
  wallMs: number,
  ca?: string,
): Promise<ChainExpiry> {
  const [leaf, ...issuers] = certificates;
  if (leaf === undefined) throw new Error('no certificate presented');
  const own: ChainExpiry = { atMs: Date.parse(leaf.valid_to) };
  // The usual case needs no roots, which are expensive to parse.
  if (issuers.every(({ valid_to }) => Date.parse(valid_to) >= own.atMs)) return own;
  const roots = await trustedRoots(ca);
  return (
    issuersToRoot(certificates, roots)
      .map(
        ({ validTo, subject = '' }): ChainExpiry => ({
          atMs: Date.parse(validTo),
          issuer: (/^CN=(.*)/m.exec(subject)?.[1] ?? subject).slice(0, 64),
        }),
      )
      // If verification succeeded, it found a path without the expired ones.
      .filter(({ atMs }) => !isVerified || atMs > wallMs)
      .reduce((first, one) => (one.atMs < first.atMs ? one : first), own)
  );
}

function issuersToRoot(
  chain: readonly PeerCertificate[],
  roots: readonly X509Certificate[],
): X509Certificate[] {
  const path = chain.map(({ raw }) => new X509Certificate(raw));
  for (const [index, member] of path.entries()) {
    const root = roots.find((one) => member.checkIssued(one) && member.verify(one.publicKey));
    if (root !== undefined) return [...path.slice(1, index + 1), root];
  }
  return path.slice(1);
}

async function trustedRoots(ca: string | undefined): Promise<X509Certificate[]> {
  if (ca !== undefined) return parseRoots(ca);
  defaultRoots ??= readDefaultRoots();
  return defaultRoots;
}

async function readDefaultRoots(): Promise<X509Certificate[]> {
  const { rootCertificates } = await import('node:tls');
  // biome-ignore lint/style/noProcessEnv: Node.js 20 has no API that lists these roots
  const extra = await readFile(process.env.NODE_EXTRA_CA_CERTS ?? '', 'utf8').catch(() => '');
  return parseRoots([...rootCertificates, extra].join('\n'));
}

/** Latest expiry first, so that a renewed root replaces its predecessor. */
function parseRoots(pem: string): X509Certificate[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [])
    .flatMap((block) => {
      try {
        return [new X509Certificate(block)];
      } catch {
        // The handshake did not trust it either.
        return [];
      }
    })
    .filter(({ subject, issuer }) => subject === issuer)
    .sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
}
