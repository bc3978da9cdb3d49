import type { Backups } from './backup-failures';
import { type Archive, recordOf, type TargetRecord } from './backup-history';
import { includes, targetOf } from './backup-jobs';
import type { Listing, ListingResult } from './backup-listings';
import type { Cluster } from './cluster';
import { type Item, unreadable } from './item';

/** What the storage holds of a guest's recorded backups. */
export interface Presence {
  /** The time of the newest backup that can be restored. */
  readonly usableSeconds: number | undefined;
  /** What is wrong with the newest backup; absent if it is usable, or if that is not known. */
  readonly loss?: 'no longer exists' | 'failed verification';
}

/** Compares the backups that task logs name with the listings of their storage. */
export class BackupPresence {
  readonly #backups: Backups;
  readonly #results: ReadonlyMap<string, ListingResult>;
  readonly #unlisted: readonly string[];

  /** @param unlisted the places whose task logs are believed */
  constructor(
    backups: Backups,
    results: ReadonlyMap<string, ListingResult>,
    unlisted: readonly string[],
  ) {
    this.#backups = backups;
    this.#results = results;
    this.#unlisted = unlisted;
  }

  /** The places that can and should be listed, each with the time of its newest backup. */
  wanted(): Map<string, number> {
    const { cluster, jobs, history } = this.#backups;
    const wanted = new Map<string, number>();
    for (const job of jobs) {
      const place = this.#placeOf(targetOf(job));
      if (this.#unlisted.includes(place) || !isReachable(cluster, place)) continue;
      for (const { vmid } of cluster.guests.filter((guest) => includes(job, guest))) {
        const { successSeconds } = recordOf(history, vmid, targetOf(job));
        if (successSeconds) wanted.set(place, Math.max(successSeconds, wanted.get(place) ?? 0));
      }
    }
    return wanted;
  }

  errorItems(): Item[] {
    return [...this.wanted().keys()].flatMap((place) => {
      const result = this.#results.get(place);
      if (result === undefined || !('error' in result)) return [];
      const advice = 'if it cannot be listed, add it to the parameter unlisted_storage';
      return [unreadable(`backup list of ${place}`, `${result.error}; ${advice}`)];
    });
  }

  /** Also drops the older backups that are gone from the record, which has room for few. */
  of(vmid: number, target: string, record: TargetRecord): Presence {
    const { cluster } = this.#backups;
    const place = this.#placeOf(target);
    if (this.#unlisted.includes(place)) return { usableSeconds: record.successSeconds };
    const listing = isReachable(cluster, place) ? this.#results.get(place) : undefined;
    if (listing === undefined || 'error' in listing) return { usableSeconds: undefined };
    const isShared = cluster.storage.some((one) => one.storage === place && one.shared === 1);
    const archives = record.archives ?? [];
    const states = archives.map((archive) => stateOf(archive, vmid, listing, isShared));
    record.archives = archives.filter((_, at) => at === 0 || states[at] !== 'no longer exists');
    const usableSeconds = archives[states.indexOf('usable')]?.atSeconds;
    const [loss = 'unknown'] = states;
    return loss === 'usable' || loss === 'unknown' ? { usableSeconds } : { usableSeconds, loss };
  }

  #placeOf(target: string): string {
    return target || this.#backups.cluster.configured.backupDefault;
  }
}

/** Inactive storage has its own alert, and some is enabled only while a backup runs. */
function isReachable({ configured, storage }: Cluster, place: string): boolean {
  if (place.startsWith('/')) return true;
  const isActive = storage.some((one) => one.storage === place && one.status === 'available');
  return isActive && configured.storage.includes(place);
}

function stateOf(
  { atSeconds, stamp, isFromPeer }: Archive,
  vmid: number,
  { volumes, coversSeconds }: Listing,
  isShared: boolean,
): NonNullable<Presence['loss']> | 'usable' | 'unknown' {
  if (atSeconds > coversSeconds) return 'unknown';
  const volume = volumes.get(vmid)?.find(({ name }) => name.includes(stamp));
  if (volume !== undefined) return volume.isDamaged ? 'failed verification' : 'usable';
  return isFromPeer && !isShared ? 'unknown' : 'no longer exists';
}
