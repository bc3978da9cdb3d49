import type { FileHandle } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { createGunzip, createInflateRaw } from 'node:zlib';
import type { CompleteRead } from './log-reading';

/** By their first bytes, because logrotate names every format `.gz` unless configured. */
const PROGRAMS: Readonly<Record<string, string>> = {
  fd377a: 'xz',
  '425a68': 'bzip2',
  '28b52f': 'zstd',
  '04224d': 'lz4',
};

const ZIP_HEADER_BYTES = 30;

/**
 * Streams the content of a compressed file, or the first entry of a zip file.
 * @param raw reads the file's own bytes from an offset
 * @throws {Error} for an unknown format, a damaged file or an expired signal
 */
export async function* decompress(
  handle: FileHandle,
  raw: (from: number) => AsyncIterable<Buffer>,
  complete: CompleteRead,
): AsyncGenerator<Buffer> {
  const { buffer: head } = await handle.read(Buffer.alloc(ZIP_HEADER_BYTES), { position: 0 });
  for await (const chunk of inflated(head, raw) ?? fromProgram(head, handle, complete)) {
    if (complete.signal.aborted) throw new Error('it takes too long');
    yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  }
}

function inflated(
  head: Buffer,
  raw: (from: number) => AsyncIterable<Buffer>,
): AsyncIterable<Uint8Array> | undefined {
  const magic = head.toString('hex', 0, 3);
  const isZip = magic === '504b03';
  if (!isZip && magic !== '1f8b08') return undefined;
  const from = isZip ? ZIP_HEADER_BYTES + head.readUInt16LE(26) + head.readUInt16LE(28) : 0;
  const inflate = (isZip ? createInflateRaw : createGunzip)({ chunkSize: 65_536 });
  // The stream's reader receives the error.
  return pipeline(Readable.from(raw(from)), inflate, () => undefined);
}

function fromProgram(
  head: Buffer,
  { fd }: FileHandle,
  { host, signal }: CompleteRead,
): AsyncIterable<Uint8Array> {
  const name = PROGRAMS[head.toString('hex', 0, 3)];
  if (name === undefined) throw new Error('unknown format');
  const program = [`/usr/bin/${name}`, `/bin/${name}`].find((path) => host.exists(path));
  if (program === undefined || host.streamOutput === undefined)
    throw new Error(`${name} not found`);
  // The path may be a link by now, so the program reads the file that is already open.
  return host.streamOutput([program, '-dcf', `/proc/${process.pid}/fd/${fd}`], signal);
}
