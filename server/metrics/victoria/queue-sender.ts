import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { isMarker } from '@/common/metrics/series/stale-marker';
import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import { readRow } from '../storage/journal-row';
import { findUnsent, isFullBatch, markSent, type QueueRow, receiptName } from './queue-store';
import { MARKERS, NAME_LENGTH, type Part, partName, type WrittenNames } from './series-names';
import type { Points, VictoriaClient } from './victoria-client';
import { WriteRequest } from './write-request';

interface QueueSenderDeps {
  readonly database: Database;
  readonly client: VictoriaClient;
  readonly names: WrittenNames;
  readonly claim: Claim;
  readonly log: Log;
}

/** Sends this server's queued samples. The claim holder also sends those of stopped servers. */
export class QueueSender {
  readonly #deps: QueueSenderDeps;
  /** Why the last attempt failed. */
  failure: string | undefined;
  damagedRows = 0;

  constructor(deps: QueueSenderDeps) {
    this.#deps = deps;
  }

  /** Never rejects. Rows stay queued after any failure, because a wrong URL also yields HTTP 400. */
  async drain(): Promise<void> {
    const { database, claim } = this.#deps;
    try {
      for (let hasMore = true; hasMore;) {
        const rows = await findUnsent(database, database.channel.id, claim.isHeld);
        await this.#send(rows);
        this.failure = undefined;
        hasMore = isFullBatch(rows);
      }
    } catch (error) {
      this.failure = messageOf(error);
    }
  }

  async #send(rows: readonly QueueRow[]): Promise<void> {
    const { database, client, log } = this.#deps;
    const receiptAt = rows[0]?.now;
    if (receiptAt === undefined) return;
    const server = database.channel.id;
    // After a failure, test the connection before decoding the batch again.
    if (this.failure !== undefined) {
      await client.write([['probe_write', { times: [receiptAt.getTime()], values: [1] }]]);
    }
    const batch = new Batch();
    for (const row of rows) {
      try {
        batch.addRow(row);
      } catch (error) {
        this.damagedRows += 1;
        log.error('skipping damaged queue row', { id: Number(row.id), error: messageOf(error) });
      }
    }
    for (const [part, columns] of batch.parts) await this.#write(part, columns);
    await client.write([[receiptName(server), { times: [receiptAt.getTime()], values: [1] }]]);
    await markSent(
      database,
      rows.map(({ id }) => id),
      { server, receiptAt },
    );
  }

  async #write(part: Part, { ids, times, values }: SampleColumns): Promise<void> {
    const { client, names } = this.#deps;
    await names.activate(ids, times);
    const name = Buffer.from(partName(' '.repeat(NAME_LENGTH), part));
    const request = new WriteRequest(ids.length);
    for (let at = 0; at < ids.length; at++) {
      if (!names.copyName(ids[at] as number, name)) continue;
      request.add(name, times[at] as number, values[at] as number);
      if (request.isFull) await client.send(request);
    }
    await client.send(request);
  }
}

/** The samples of several rows, by part. */
class Batch {
  readonly parts = new Map<Part, SampleColumns>();

  addRow({ part, data }: QueueRow): void {
    const own = this.#columns(part);
    const add = (id: number, atMs: number, value: number): void => {
      const { ids, times, values } = isMarker(value) ? this.#columns('marker') : own;
      ids.push(id);
      times.push(atMs);
      values.push(isMarker(value) ? MARKERS.indexOf(value) : value);
    };
    readRow(data, {
      frame({ atMs, seriesIds, values }) {
        for (let at = 0; at < values.length; at++)
          add(seriesIds[at] as number, atMs, values[at] as number);
      },
      snapshot(id, { times, values }) {
        for (let at = 0; at < values.length; at++)
          add(id, times[at] as number, values[at] as number);
      },
    });
  }

  #columns(part: Part): SampleColumns {
    const columns = this.parts.get(part) ?? { ids: [], times: [], values: [] };
    this.parts.set(part, columns);
    return columns;
  }
}

interface SampleColumns extends Points {
  readonly ids: number[];
}
