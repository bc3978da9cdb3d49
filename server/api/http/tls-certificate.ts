import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  X509Certificate,
} from 'node:crypto';
import { AppError } from '@/common/base/errors';
import { parseAddress } from '@/server/platform/address-range';

/** A certificate and its verified matching key. */
export interface TlsCertificate {
  readonly mode: 'own' | 'given';
  /** PEM. */
  readonly key: string;
  /** PEM: the leaf certificate followed by intermediates. */
  readonly cert: string;
  /** SHA-256 of the public key's SubjectPublicKeyInfo, base64 (RFC 7469). */
  readonly spkiPin: string;
  /** SHA-256 of the certificate, as browsers show it: `AB:CD:…`. */
  readonly fingerprint: string;
  readonly notAfterMs: number;
  readonly notBeforeMs: number;
  /** The subject alternative names and addresses. */
  readonly names: readonly string[];
}

export interface PemPair {
  readonly mode: TlsCertificate['mode'];
  readonly key: string;
  readonly cert: string;
  /** File names for error messages. */
  readonly keyFile: string;
  readonly certFile: string;
}

/** @throws {AppError} INVALID naming the file and what is wrong with it */
export function checkCertificate(pair: PemPair): TlsCertificate {
  const { mode, keyFile, certFile } = pair;
  const certificate = parseCertificate(pair);
  const key = parseKey(pair);
  if (!certificate.checkPrivateKey(key)) {
    throw new AppError('INVALID', `${keyFile} is not the key of the certificate ${certFile}.`);
  }
  return {
    mode,
    key: pair.key,
    cert: pair.cert,
    spkiPin: spkiPin(key),
    fingerprint: certificate.fingerprint256,
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
    names: namesOf(certificate),
  };
}

function parseCertificate({ cert, certFile }: PemPair): X509Certificate {
  try {
    return new X509Certificate(cert);
  } catch (error) {
    throw new AppError('INVALID', `${certFile} contains no PEM certificate.`, {
      cause: error,
    });
  }
}

function parseKey({ key, keyFile }: PemPair): KeyObject {
  try {
    return createPrivateKey(key);
  } catch {
    // The parser's message could quote the key.
    throw new AppError(
      'INVALID',
      `${keyFile} contains no unencrypted PEM private key. Passphrases are not supported.`,
    );
  }
}

function spkiPin(key: KeyObject): string {
  const spki = createPublicKey(key).export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(spki).digest('base64');
}

/** `DNS:localhost, IP Address:127.0.0.1`, as Node writes them. */
function namesOf({ subjectAltName = '' }: X509Certificate): readonly string[] {
  return subjectAltName
    .split(', ')
    .map((name) => name.replace(/^(DNS|IP Address):/, ''))
    .filter((name) => name !== '')
    .map((name) => parseAddress(name)?.toString() ?? name);
}
