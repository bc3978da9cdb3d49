import { once } from 'node:events';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import { AppError } from '@/common/base/errors';
import { WHERE_THE_PIN_IS } from '@/common/node/remote/credentials';
import { certificatePin } from '@/common/node/remote/pinned-agent';
import { untrustedCertificate } from '@/common/node/remote/request-server';
import type { Output } from '../output';
import { prompt } from './prompt';

const CONNECT_MS_MAX = 15_000;

interface OfferedCertificate {
  readonly pin: string;
  readonly isSelfSigned: boolean;
  /** Why it is not trusted; undefined if it is. */
  readonly errorCode: string | undefined;
}

/**
 * The pin for a first login. A certificate from a trusted CA gets none, because its renewal may
 * change the key.
 * @throws {AppError} unless the certificate is trusted, or the user confirms it on a terminal
 */
export async function choosePin(url: string, out: Output): Promise<string | undefined> {
  const offered = url.startsWith('https:') ? await readCertificate(new URL(url)) : undefined;
  if (offered === undefined) return undefined;
  const { pin, isSelfSigned, errorCode } = offered;
  if (errorCode === undefined) return isSelfSigned ? pin : undefined;
  if (!isSelfSigned || !process.stdin.isTTY) throw untrustedCertificate(url, errorCode);
  out.log(`${url} has a self-signed certificate with this pin:\n  ${pin}\n${WHERE_THE_PIN_IS}\n`);
  if (/^y(es)?$/i.test((await prompt('Is it the same? [y/N] ')).trim())) return pin;
  throw new AppError('CONFLICT', 'The certificate was not confirmed. Nothing was stored.');
}

/** @returns undefined without a direct connection; the first request then uses a proxy or fails */
async function readCertificate({ hostname, port }: URL): Promise<OfferedCertificate | undefined> {
  const host = hostname.replace(/^\[|\]$/g, '');
  const named = isIP(host) === 0 && { servername: host };
  const socket = connect({ host, port: Number(port || 443), ...named, rejectUnauthorized: false });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(CONNECT_MS_MAX) });
    const certificate = socket.getPeerX509Certificate();
    return (
      certificate && {
        pin: certificatePin(certificate),
        isSelfSigned: certificate.verify(certificate.publicKey),
        errorCode: socket.authorized ? undefined : String(socket.authorizationError),
      }
    );
  } catch {
    return undefined;
  } finally {
    socket.destroy();
  }
}
