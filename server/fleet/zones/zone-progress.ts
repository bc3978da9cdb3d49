import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import type { ZoneKeys } from './zone-keys';
import { findRotatingZones, listZones, lockZones } from './zone-store';

export interface ZoneProgressDeps {
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly keys: ZoneKeys;
}

const POLL_INTERVAL_MS = 5_000;

/**
 * Advances key rotations on each confirmation, and every five seconds to skip stale nodes. Any
 * server may do so, in one locked transaction.
 */
export class ZoneProgress {
  readonly #deps: ZoneProgressDeps;

  constructor(deps: ZoneProgressDeps) {
    this.#deps = deps;
  }

  start(): Job {
    const { clock, log } = this.#deps;
    const onError = (reason: string) => log.warn('failed to check zone keys', { reason });
    return new Job({ clock, pauseMs: POLL_INTERVAL_MS, run: () => this.look(), onError }).start();
  }

  async look(): Promise<void> {
    const { database, bus } = this.#deps;
    const rows = await findRotatingZones(database);
    if (rows.length === 0) return;
    const changing = new Set(rows.map(({ zone }) => zone));
    if (await this.#advance(changing)) bus.publish({ kind: 'zones', nodeId: '' });
  }

  #advance(changing: ReadonlySet<string>): Promise<boolean> {
    const { database, clock, keys, log } = this.#deps;
    return database.transaction(async (sql) => {
      await lockZones(sql);
      let hasMoved = false;
      for (const zone of await listZones(sql)) {
        if (!changing.has(zone.name)) continue;
        const progress = await keys.advance(sql, zone, { nowMs: clock.wallMs() });
        if (progress === 'none') continue;
        hasMoved = true;
        log.info('zone key changed', { zone: zone.name, step: progress });
      }
      return hasMoved;
    });
  }
}
