import { createHash, type Hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { createGunzip } from 'node:zlib';
import { AppError, messageOf } from '@/common/base/errors';
import {
  type ControlLine,
  controlLine,
  FORMAT,
  type Piece,
  type TableDigest,
} from './backup-format';

/** Well above a journal row and well below the maximum string length. */
const LINE_LENGTH_MAX = 256 * 1024 * 1024;

/**
 * Streams a backup and verifies each digest on arrival. To reject a damaged file before acting, use
 * `checkBackup`.
 * @throws {AppError} INVALID for a foreign, truncated, damaged or newer file
 */
export async function* readBackup(path: string): AsyncGenerator<Piece> {
  const state = new BackupState(path);
  try {
    for await (const lines of lineGroups(path)) yield* state.take(lines);
  } catch (error) {
    if (AppError.is(error)) throw error;
    throw damaged(path, messageOf(error));
  }
  state.assertEnded();
}

/** The parser position and running digests. */
class BackupState {
  readonly #path: string;
  readonly #whole = createHash('sha256');
  #table: { readonly name: string; readonly hash: Hash; rows: number } | undefined;
  #place: 'start' | 'inside' | 'ended' = 'start';

  constructor(path: string) {
    this.#path = path;
  }

  *take(lines: readonly string[]): Generator<Piece> {
    for (let index = 0; index < lines.length;) {
      const start = index;
      while (lines[index]?.startsWith('[')) index += 1;
      if (index > start) yield this.#takeRows(lines.slice(start, index));
      const line = lines[index];
      if (line !== undefined) yield* this.#takeControl(line);
      index += 1;
    }
  }

  assertEnded(): void {
    if (this.#place !== 'ended') throw damaged(this.#path, 'it is truncated');
  }

  #takeRows(lines: readonly string[]): Piece {
    if (this.#table === undefined) throw damaged(this.#path, 'it has rows outside a table');
    this.#table.hash.update(`${lines.join('\n')}\n`);
    this.#table.rows += lines.length;
    return { kind: 'rows', lines };
  }

  *#takeControl(text: string): Generator<Piece> {
    const line = parseControl(this.#path, text, this.#place === 'start');
    this.#advance(line);
    if (line.kind === 'end') return this.#assertWhole(line.sha256);
    this.#whole.update(`${text}\n`);
    if (line.kind === 'table') {
      this.#table = { name: line.table.name, hash: createHash('sha256'), rows: 0 };
    }
    if (line.kind === 'table-end') this.#assertTable(line);
    yield line;
  }

  #advance({ kind }: ControlLine): void {
    if (this.#place === 'ended') throw damaged(this.#path, 'it has trailing data');
    const isFirst = this.#place === 'start';
    if (isFirst !== (kind === 'opsbro-backup')) throw noBackup(this.#path);
    this.#place = kind === 'end' ? 'ended' : 'inside';
  }

  #assertTable({ rows, sha256 }: TableDigest): void {
    const table = this.#table;
    this.#table = undefined;
    if (table?.rows === rows && table.hash.digest('hex') === sha256) return;
    throw damaged(this.#path, `checksum mismatch in table ${table?.name}`);
  }

  #assertWhole(sha256: string): void {
    if (this.#whole.digest('hex') === sha256) return;
    throw damaged(this.#path, 'file checksum mismatch');
  }
}

function parseControl(path: string, text: string, isFirst: boolean): ControlLine {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw isFirst ? noBackup(path) : damaged(path, 'a line is not valid JSON');
  }
  assertFormat(path, value);
  const line = controlLine.safeParse(value);
  if (line.success) return line.data;
  throw isFirst ? noBackup(path) : damaged(path, 'it contains an unexpected line');
}

function assertFormat(path: string, value: unknown): void {
  const { kind, format } = (value ?? {}) as { kind?: unknown; format?: unknown };
  if (kind !== 'opsbro-backup' || typeof format !== 'number' || format <= FORMAT) return;
  throw new AppError(
    'INVALID',
    `${path} uses format ${format}, this version of OpsBro reads up to ${FORMAT}; restore it with the version that wrote it.`,
  );
}

/** Yields the complete lines of each chunk. */
async function* lineGroups(path: string): AsyncGenerator<string[]> {
  const source = createReadStream(path, { highWaterMark: 256 * 1024 });
  const gunzip = createGunzip({ chunkSize: 1024 * 1024 });
  source.on('error', (error) => gunzip.destroy(error));
  const decoder = new StringDecoder('utf8');
  let rest: string[] = [];
  let restLength = 0;
  for await (const chunk of source.pipe(gunzip) as AsyncIterable<Buffer>) {
    const [first = '', ...others] = decoder.write(chunk).split('\n');
    rest.push(first);
    restLength += first.length;
    if (restLength > LINE_LENGTH_MAX) throw damaged(path, 'a line is too long');
    if (others.length === 0) continue;
    const last = others.pop() ?? '';
    yield [rest.join(''), ...others];
    rest = [last];
    restLength = last.length;
  }
  if (restLength > 0) throw damaged(path, 'it is truncated');
}

function noBackup(path: string): AppError {
  return new AppError('INVALID', `${path} is not an OpsBro backup.`);
}

function damaged(path: string, what: string): AppError {
  return new AppError(
    'INVALID',
    `The backup ${path} cannot be used: ${what}. Nothing was changed; use another backup.`,
  );
}
