import { createPrivateKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '@/common/base/duration';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import { openKeyDirectory } from '@/server/access/identity/server-key-file';
import { parseAddress } from '@/server/platform/address-range';
import { checkCertificate, type TlsCertificate } from './tls-certificate';

/** Browsers reject longer validity, even for manually trusted certificates. */
const VALID_MS = 397 * DAY_MS;
const RENEW_MS = 60 * DAY_MS;
/** Allows for clients with a slow clock. */
const BACKDATED_MS = DAY_MS;
const NAMES_MAX = 64;
const CONTAINER_MARKERS = ['/.dockerenv', '/run/.containerenv'];

/**
 * The default self-signed certificate, `keys/tls.crt`. It is regenerated if it is missing, is not
 * yet valid, is about to expire or lacks a current host name. The key, and so the pin, is preserved.
 */
export async function openSelfSignedCertificate(
  directory: string,
  names: readonly string[],
  nowMs: number,
): Promise<TlsCertificate> {
  const keys = openKeyDirectory(directory);
  const files = { keyFile: join(keys, 'tls.key'), certFile: join(keys, 'tls.crt') };
  const key = readIfExists(files.keyFile) ?? makeKey(files.keyFile);
  const wanted = ownNames(names);
  const known = usable(() => {
    const cert = readIfExists(files.certFile) ?? '';
    return checkCertificate({ mode: 'own', key, cert, ...files });
  });
  const lasts =
    known !== undefined && known.notBeforeMs <= nowMs && known.notAfterMs > nowMs + RENEW_MS;
  // A recreated container has new addresses, which its clients do not use.
  const required =
    names.length > 0 && CONTAINER_MARKERS.some(existsSync)
      ? wanted.filter((name) => names.includes(name))
      : wanted;
  if (lasts && required.every((name) => known.names.includes(name))) return known;
  const cert = await makeCertificate(key, wanted, nowMs);
  writeFileAtomic(files.certFile, cert);
  return checkCertificate({ mode: 'own', key, cert, ...files });
}

function usable(check: () => TlsCertificate): TlsCertificate | undefined {
  try {
    return check();
  } catch {
    // An invalid self-signed certificate is regenerated.
    return undefined;
  }
}

function makeKey(path: string): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  writeFileAtomic(path, pem);
  return pem;
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/** Creates a self-signed certificate, loading the library on demand. */
async function makeCertificate(
  keyPem: string,
  names: readonly string[],
  nowMs: number,
): Promise<string> {
  // The library's dependency injection container needs this polyfill before import.
  await import('reflect-metadata');
  const { cryptoProvider, ...x509 } = await import('@peculiar/x509');
  const { subtle } = crypto;
  cryptoProvider.set(crypto);
  const pkcs8 = createPrivateKey(keyPem).export({ type: 'pkcs8', format: 'der' });
  const privateKey = await subtle.importKey('pkcs8', pkcs8, ALGORITHM, true, ['sign']);
  const { d: _secret, key_ops: _uses, ...open } = await subtle.exportKey('jwk', privateKey);
  const publicKey = await subtle.importKey('jwk', open, ALGORITHM, true, ['verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: `01${randomBytes(15).toString('hex')}`,
    name: 'CN=OpsBro',
    notBefore: new Date(nowMs - BACKDATED_MS),
    notAfter: new Date(nowMs + VALID_MS),
    signingAlgorithm: ALGORITHM,
    keys: { privateKey, publicKey },
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(
        names.map((value) => ({
          type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const),
          value,
        })),
      ),
    ],
  });
  return certificate.toString('pem');
}

/** All names of this host, because browsers require an exact match. */
function ownNames(names: readonly string[]): readonly string[] {
  const addresses = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .filter(({ address }) => !address.startsWith('fe80:'))
    .map(({ address }) => parseAddress(address)?.toString() ?? address);
  const hosts = ['localhost', hostname(), ...names].filter((name) => /^[a-z0-9.-]+$/i.test(name));
  return [...new Set([...hosts, '127.0.0.1', ...addresses])].slice(0, NAMES_MAX);
}

function readIfExists(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    throw error;
  }
}
