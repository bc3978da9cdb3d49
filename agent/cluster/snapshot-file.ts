import { readFileSync } from 'node:fs';
import { open, rename, writeFile } from 'node:fs/promises';
import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import { moment } from '@/common/base/moment';
import { MEMBER_STATES, memberChange, memberMetadata, zoneName } from '@/common/fleet/member';
import { hasErrno } from '@/common/node/atomic-file';
import { broadcastBytes, readBroadcast } from './gossip/codec/broadcast-codec';
import { ByteReader } from './gossip/codec/byte-reader';
import { unlessMalformed } from './gossip/codec/packet-codec';
import type { GossipStore, RememberedMember, Snapshot } from './gossip/gossip-deps';
import type { Broadcast } from './gossip/message';

const ITEMS_AT_ONCE = 32;

const file = z.object({
  version: z.literal(1),
  zone: zoneName,
  incarnation: memberMetadata.shape.incarnation,
  members: z.array(z.unknown()),
  history: z.array(z.unknown()),
});

const storedMember = z.object({
  news: z.base64(),
  state: z.enum(MEMBER_STATES),
  sinceMs: moment,
  left: z.base64().nullable(),
});

export interface SnapshotFileDeps {
  readonly path: string;
  readonly log: Log;
  /** After a zone change, members are discarded but the incarnation and history are kept. */
  readonly zone: string;
}

/**
 * Persists cluster state in one atomically replaced file. Writes are asynchronous, because an fsync
 * that blocks for seconds would make the agent look dead.
 */
export class SnapshotFile implements GossipStore {
  readonly #deps: SnapshotFileDeps;
  /** Not on the disk yet. */
  #newest: Snapshot | undefined;
  #writing: Promise<void> | undefined;

  constructor(deps: SnapshotFileDeps) {
    this.#deps = deps;
  }

  /** Reports and skips damaged entries, and keeps the rest. */
  load(): Snapshot | undefined {
    const { path, log } = this.#deps;
    try {
      const read = file.parse(parseJson(readFileSync(path, 'utf8')));
      const { incarnation } = read;
      const members = read.zone === this.#deps.zone ? this.#membersOf(read.members) : [];
      const history = read.history.flatMap((each) => memberChange.safeParse(each).data ?? []);
      return { incarnation, members, history };
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        log.warn('ignoring invalid stored member list', {
          path,
          reason: messageOf(error),
        });
      }
      return undefined;
    }
  }

  save(snapshot: Snapshot): void {
    this.#newest = snapshot;
    this.#writing ??= this.#writeAll();
  }

  /** Resolves when the snapshot is on disk or the failure has been reported. */
  async close(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    for (let next = this.#newest; next !== undefined; next = this.#newest) {
      this.#newest = undefined;
      await this.#write(this.#pieces(next)).catch((error) => this.#warn(error));
    }
    this.#writing = undefined;
  }

  async #write(pieces: Iterable<string>): Promise<void> {
    const { path } = this.#deps;
    const handle = await open(`${path}.new`, 'w', 0o600);
    try {
      await writeFile(handle, pieces);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(`${path}.new`, path);
  }

  /** A failed write logs a warning and never stops gossip. */
  #warn(error: unknown): void {
    const { log, path } = this.#deps;
    log.warn('failed to save the member list', { path, reason: messageOf(error) });
  }

  /**
   * Serialises in pieces. With a full history, one string and its copies would take megabytes every
   * 30 seconds during a storm.
   */
  *#pieces({ incarnation, members, history }: Snapshot): Generator<string> {
    const zone = JSON.stringify(this.#deps.zone);
    yield `{"version":1,"zone":${zone},"incarnation":${incarnation},"members":[`;
    yield* piecesOf(members, stored);
    yield '],"history":[';
    yield* piecesOf(history, (change) => change);
    yield ']}\n';
  }

  #membersOf(entries: readonly unknown[]): RememberedMember[] {
    const members = entries.flatMap((entry) => remembered(entry) ?? []);
    const damaged = entries.length - members.length;
    if (damaged > 0) this.#deps.log.warn('invalid stored members', { members: damaged });
    return members;
  }
}

/** The items of a list in JSON, without its brackets. */
function* piecesOf<Item>(items: readonly Item[], asStored: (item: Item) => unknown) {
  for (let first = 0; first < items.length; first += ITEMS_AT_ONCE) {
    const text = JSON.stringify(items.slice(first, first + ITEMS_AT_ONCE).map(asStored));
    yield `${first === 0 ? '' : ','}${text.slice(1, -1)}`;
  }
}

function stored({
  broadcast,
  left,
  state,
  sinceMs,
}: RememberedMember): z.input<typeof storedMember> {
  return { news: textOf(broadcast), state, sinceMs, left: left && textOf(left) };
}

/** The signature is verified later, as for received broadcasts. */
function remembered(entry: unknown): RememberedMember | undefined {
  const { data } = storedMember.safeParse(entry);
  if (data === undefined) return undefined;
  const broadcast = decodeBroadcast(data.news);
  const left = data.left === null ? null : decodeBroadcast(data.left);
  if (broadcast?.kind !== 'alive' || (left !== null && left?.kind !== 'left')) return undefined;
  const { state, sinceMs } = data;
  return { broadcast, state, sinceMs, left };
}

function textOf(broadcast: Broadcast): string {
  return Buffer.from(broadcastBytes(broadcast)).toString('base64');
}

function decodeBroadcast(text: string): Broadcast | undefined {
  return unlessMalformed(() => {
    const reader = new ByteReader(Buffer.from(text, 'base64'));
    const broadcast = readBroadcast(reader);
    reader.end();
    return broadcast;
  });
}
