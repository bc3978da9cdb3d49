import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { fsyncDirectory, writeFileAtomic } from '@/common/node/atomic-file';
import { type RaftState, type RaftStorage, withEntries } from './raft-log';
import { type LogEntry, logEntry, snapshot } from './raft-messages';

const vote = z.object({ term: z.int(), votedFor: z.string().nullable() });
const entries = z.array(logEntry);
const header = vote.extend({ cluster: z.string(), snapshot, entries });
const change = z.union([vote, z.object({ index: z.int(), entries })]);

export interface StoredRaft {
  readonly cluster: string;
  readonly state: RaftState;
}

/** The state on its first line and later changes on the others. Each line has a checksum. */
export class RaftFile implements RaftStorage {
  readonly #path: string;
  readonly #cluster: string;
  readonly #clock: Clock;
  /** Duration of the last write. */
  syncMs = 0;

  /** Writes the state, which also removes an incomplete last line. */
  constructor(path: string, { cluster, state }: StoredRaft, clock: Clock) {
    this.#path = path;
    this.#cluster = cluster;
    this.#clock = clock;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    fsyncDirectory(dirname(dirname(path)));
    this.replace(state);
  }

  saveVote(term: number, votedFor: string | null): void {
    this.#append({ term, votedFor });
  }

  append(index: number, added: readonly LogEntry[]): void {
    this.#append({ index, entries: added });
  }

  replace(state: RaftState): void {
    writeFileAtomic(this.#path, lineOf({ ...state, cluster: this.#cluster }));
  }

  #append(record: object): void {
    const startMs = this.#clock.nowMs();
    appendFileSync(this.#path, lineOf(record), { flush: true });
    this.syncMs = this.#clock.nowMs() - startMs;
  }
}

/**
 * An incomplete last line was never acknowledged and is ignored.
 * @throws {AppError} INVALID for any other damage, because a voter must not forget a promise
 */
export function readRaftFile(path: string): StoredRaft | undefined {
  if (!existsSync(path)) return undefined;
  const read = <Shape>(schema: z.ZodType<Shape>, line: string, number: number): Shape => {
    const json = line.slice(line.indexOf(' ') + 1);
    const record =
      line.startsWith(`${checksumOf(json)} `) && schema.safeParse(parseJson(json)).data;
    if (record) return record;
    throw new AppError(
      'INVALID',
      `${path}:${number} is damaged. Delete the file, then run "opsbro raft remove" and "opsbro raft add" for this node.`,
    );
  };
  const [first = '', ...lines] = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  const { cluster, ...initial } = read(header, first, 1);
  let state: RaftState = initial;
  for (const [at, line] of lines.entries()) {
    const record = read(change, line, at + 2);
    state =
      'index' in record
        ? withEntries(state, record.index, record.entries)
        : { ...state, ...record };
  }
  return { cluster, state };
}

function lineOf(record: object): string {
  const json = JSON.stringify(record);
  return `${checksumOf(json)} ${json}\n`;
}

function checksumOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
