import type { Agent } from 'node:https';

export interface PinnedTrust {
  /** Certificates in PEM that are trusted in place of the system's. */
  readonly ca: string;
  /** Server certificates in PEM that are also trusted, whatever their name and issuer. */
  readonly pinned: readonly string[];
}

/** Connections for the requests of one run, which share a handshake. Destroy it afterwards. */
export async function openTlsPool({ ca, pinned }: PinnedTrust): Promise<Agent> {
  const [https, { checkServerIdentity }] = await Promise.all([
    import('node:https'),
    import('node:tls'),
  ]);
  const encoded = pinned.map((pem) => pem.replace(/-----[A-Z ]+-----|\s/g, ''));
  return new https.Agent({
    keepAlive: true,
    // A resumed session would skip the identity check.
    maxCachedSessions: 0,
    ca: [ca, ...pinned],
    allowPartialTrustChain: true,
    checkServerIdentity: (host, certificate) =>
      encoded.includes(certificate.raw.toString('base64'))
        ? undefined
        : checkServerIdentity(host, certificate),
  });
}
