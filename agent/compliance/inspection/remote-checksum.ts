import { unescape as decodePercent } from 'node:querystring';
import { messageOf } from '@/common/base/errors';
import { hashOfText } from '@/common/node/text-hash';
import { httpGet, type RequestHeaders } from '../files/http-get';
import type { FileHash } from '../planning/change';
import { checksumOf } from './formats/checksum-file';
import type { MachineView } from './machine-view';
import type { RemoteAnswer } from './remote-lookups';

const LOOKUP_MS = 20_000;
const LIST_BYTES_MAX = 4 * 1_024 ** 2;
/** A timeout or a rate limit ends by itself, unlike other client errors. */
const TRANSIENT_STATUSES = [408, 429];

export interface ChecksumRequest {
  readonly url: string;
  readonly checksumUrl: string;
  /** Sent only if both URLs have the same origin. */
  readonly headers: RequestHeaders | undefined;
}

/** The hash that a checksum file lists for a download. */
export function remoteChecksum(
  { url, checksumUrl, headers }: ChecksumRequest,
  { remote, undeployed }: MachineView,
): Promise<RemoteAnswer<FileHash>> {
  const { origin, pathname } = new URL(url);
  const sent = new URL(checksumUrl).origin === origin ? headers : undefined;
  const send = (): Promise<RemoteAnswer<FileHash>> =>
    readChecksum(checksumUrl, decodePercent(pathname), sent).catch((error: unknown) => {
      const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
      return { is: 'unreachable', reason: messageOf(cause) };
    });
  const key = hashOfText(JSON.stringify([checksumUrl, pathname, sent?.()]));
  return remote.ask({ key, send }, undeployed);
}

async function readChecksum(
  url: string,
  path: string,
  headers: RequestHeaders | undefined,
): Promise<RemoteAnswer<FileHash>> {
  const { ok, status, body } = await httpGet(url, LOOKUP_MS, headers);
  if (!ok) {
    await body?.cancel();
    const isTransient = status >= 500 || TRANSIENT_STATUSES.includes(status);
    return { is: isTransient ? 'unreachable' : 'refused', reason: `HTTP status ${status}` };
  }
  const pieces: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const piece of body ?? []) {
    sizeBytes += piece.length;
    if (sizeBytes > LIST_BYTES_MAX) return { is: 'refused', reason: 'it is larger than 4 MiB' };
    pieces.push(piece);
  }
  const hash = checksumOf(Buffer.concat(pieces).toString(), path);
  return typeof hash === 'string'
    ? { is: 'refused', reason: hash }
    : { is: 'answered', value: hash };
}
