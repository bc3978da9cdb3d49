import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { CHUNK_SAMPLES_MAX, encodeChunk } from '@/common/metrics/series/chunk-codec';
import type { Samples } from '@/common/metrics/series/samples';
import { syncDirectory } from '@/common/node/atomic-file';
import { type ChunkEntry, ChunkFile, endOf } from './chunk-file';

/** Writes a chunk file under a temporary name and renames it once it is complete and synced. */
export class ChunkFileWriter {
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #entries: ChunkEntry[] = [];
  #length = 0;
  #fromMs = Number.POSITIVE_INFINITY;
  #toMs = Number.NEGATIVE_INFINITY;

  private constructor(path: string, handle: FileHandle) {
    this.#path = path;
    this.#handle = handle;
  }

  static async create(path: string): Promise<ChunkFileWriter> {
    return new ChunkFileWriter(path, await open(`${path}.new`, 'w', 0o600));
  }

  /**
   * @param series sorted, deduplicated samples, at least one each; slots must ascend across calls
   */
  async add(series: Iterable<readonly [slot: number, Samples]>): Promise<void> {
    const chunks: Uint8Array[] = [];
    for (const [slot, samples] of series) {
      for (const chunk of chunksOf(samples)) {
        this.#entries.push({ slot, start: this.#length, length: chunk.length });
        this.#length += chunk.length;
        chunks.push(chunk);
      }
      this.#fromMs = Math.min(this.#fromMs, samples.times[0] as number);
      this.#toMs = Math.max(this.#toMs, samples.times.at(-1) as number);
    }
    await this.#handle.writeFile(Buffer.concat(chunks));
  }

  async finish(): Promise<ChunkFile> {
    const span = { fromMs: this.#fromMs, toMs: this.#toMs };
    await this.#handle.writeFile(endOf(this.#entries, span));
    await this.#handle.sync();
    await this.#handle.close();
    await rename(`${this.#path}.new`, this.#path);
    await syncDirectory(dirname(this.#path));
    return ChunkFile.open(this.#path);
  }

  /** Removes the temporary file. */
  async abandon(): Promise<void> {
    await this.#handle.close().catch(() => undefined);
    await rm(`${this.#path}.new`, { force: true });
  }
}

function* chunksOf({ times, values }: Samples): Generator<Uint8Array> {
  for (let start = 0; start < times.length; start += CHUNK_SAMPLES_MAX) {
    const end = start + CHUNK_SAMPLES_MAX;
    yield encodeChunk({ times: times.subarray(start, end), values: values.subarray(start, end) });
  }
}
