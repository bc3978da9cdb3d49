import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { isMarker } from '@/common/metrics/series/stale-marker';
import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import { readRow } from '../storage/journal-row';
import { findUnsent, isFullBatch, markSent, type QueueRow, receiptName } from './queue-store';
import { MARKERS, type Part, partName, type WrittenNames } from './series-names';
import type { Points, VictoriaClient } from './victoria-client';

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
      for (let hasMore = true; hasMore; ) {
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
    const { database, client, names, log } = this.#deps;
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
    await client.write(batch.named(await names.activate(batch.newestMs)));
    await client.write([[receiptName(server), { times: [receiptAt.getTime()], values: [1] }]]);
    await markSent(
      database,
      rows.map(({ id }) => id),
      { server, receiptAt },
    );
  }
}

/** The samples of several rows, grouped by series. */
class Batch {
  readonly newestMs = new Map<number, number>();
  readonly #parts = new Map<Part, Map<number, Points>>();

  addRow({ part, data }: QueueRow): void {
    const add = (id: number, atMs: number, value: number): void => {
      if (isMarker(value)) this.#add('marker', id, atMs, MARKERS.indexOf(value));
      else this.#add(part, id, atMs, value);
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

  *named(names: ReadonlyMap<number, string>): Generator<[string, Points]> {
    for (const [part, series] of this.#parts) {
      for (const [id, points] of series) {
        const name = names.get(id);
        if (name !== undefined) yield [partName(name, part), points];
      }
    }
  }

  #add(part: Part, id: number, atMs: number, value: number): void {
    if (atMs > (this.newestMs.get(id) ?? 0)) this.newestMs.set(id, atMs);
    const series = this.#parts.get(part) ?? new Map<number, Points>();
    if (series.size === 0) this.#parts.set(part, series);
    const points = series.get(id);
    if (points === undefined) series.set(id, { times: [atMs], values: [value] });
    else {
      points.times.push(atMs);
      points.values.push(value);
    }
  }
}
