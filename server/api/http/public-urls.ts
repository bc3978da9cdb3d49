import { networkInterfaces } from 'node:os';
import { isLoopbackHost } from '@/server/platform/loopback';

export interface PublicUrlsOptions {
  readonly host: string;
  readonly port: number;
  /** The configured public origin, if any. */
  readonly origin: string | undefined;
  readonly names: readonly string[];
  readonly isEncrypted: boolean;
}

/**
 * The server's public URLs: the configured origin, its first name or its address. Links are for
 * other hosts, so a remotely reachable server never uses `localhost`.
 */
export function publicUrlsOf({ host, port, origin, names, isEncrypted }: PublicUrlsOptions) {
  const at = (name: string) => `${isEncrypted ? 'https' : 'http'}://${bracketed(name)}:${port}`;
  const isAny = host === '0.0.0.0' || host === '::';
  const outward = names[0] ?? (isAny ? (outwardAddress() ?? 'localhost') : host);
  return {
    url: origin ?? at(isLoopbackHost(host) ? host : outward),
    /** For the local agent. */
    agentUrl: `${isEncrypted ? 'wss' : 'ws'}://127.0.0.1:${port}`,
  };
}

/** The host's first external address, preferring IPv4. */
function outwardAddress(): string | undefined {
  const found = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .filter(({ internal, address }) => !internal && !address.startsWith('fe80:'));
  return (found.find(({ family }) => family === 'IPv4') ?? found[0])?.address;
}

function bracketed(name: string): string {
  return name.includes(':') ? `[${name}]` : name;
}
