import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { AppError, messageOf } from '@/common/base/errors';
import type { DownloadChange, FileHash } from '../planning/change';
import { httpGet, type RequestHeaders } from './http-get';
import { openSource } from './open-source';
import { changed } from './replace-file';

const DOWNLOAD_MS_MAX = 600_000;
const FILE_BYTES_MAX = 4 * 1_024 ** 3;

type Pieces = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/**
 * @returns the hash of the download
 * @throws {AppError} INVALID for a server error or a hash mismatch
 */
export async function download(
  change: DownloadChange,
  file: FileHandle,
  root: string,
): Promise<FileHash> {
  if (change.source !== undefined) return copy(change, await openSource(root, change.source), file);
  const { url, hash, path } = change;
  const algorithm = hash?.algorithm ?? 'sha256';
  const lost = `the agent's copy of ${path} is missing or damaged`;
  if (isCopy(url) && !existsSync(fileURLToPath(url))) throw new AppError('NOT_FOUND', lost);
  const digits = await fetchInto(file, change, algorithm);
  if (hash === undefined || digits === hash.digits) return { algorithm, digits };
  if (isCopy(url)) throw new AppError('INVALID', lost);
  const message = `discarded ${url}: its ${algorithm} is ${digits}, expected ${hash.digits}`;
  throw new AppError('INVALID', message);
}

/** Only the inspected content was checked for secrets, so no other is copied. */
async function copy(
  change: DownloadChange,
  opened: FileHandle,
  file: FileHandle,
): Promise<FileHash> {
  await using source = opened;
  const digits = await writePieces(file, source.createReadStream({ autoClose: false }), 'sha256');
  if (digits !== change.hash?.digits) throw changed(change.source ?? change.url);
  return change.hash;
}

/** @returns the lower-case hexadecimal hash of the written data */
export async function writePieces(file: FileHandle, pieces: Pieces, algorithm: string) {
  const hash = createHash(algorithm);
  let sizeBytes = 0;
  for await (const piece of pieces) {
    sizeBytes += piece.length;
    if (sizeBytes > FILE_BYTES_MAX) throw new Error('the file is larger than 4 GiB');
    hash.update(piece);
    await file.writeFile(piece);
  }
  return hash.digest('hex');
}

function isCopy(url: string): boolean {
  return url.startsWith('file:');
}

async function fetchInto(
  file: FileHandle,
  { url, headers }: DownloadChange,
  algorithm: string,
): Promise<string> {
  try {
    const pieces = isCopy(url)
      ? createReadStream(fileURLToPath(url))
      : await piecesOf(url, headers);
    return await writePieces(file, pieces, algorithm);
  } catch (cause) {
    const why = cause instanceof Error && cause.cause !== undefined ? cause.cause : cause;
    throw new AppError('INVALID', `failed to download ${url}: ${messageOf(why)}`, { cause });
  }
}

async function piecesOf(url: string, headers: RequestHeaders | undefined): Promise<Pieces> {
  const response = await (headers
    ? httpGet(url, DOWNLOAD_MS_MAX, headers)
    : fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_MS_MAX) }));
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  if (url.startsWith('https:') && !response.url.startsWith('https:')) {
    throw new Error('redirected to a URL without TLS');
  }
  return response.body ?? [];
}
