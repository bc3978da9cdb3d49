import type { Backups } from './backup-failures';
import { type Archive, recordOf, type TargetRecord } from './backup-history';
import { includes, targetOf } from './backup-jobs';
import type { Listing, ListingResult } from './backup-listings';
import type { Cluster } from './cluster';
import { type Item, unreadable } from './item';

export type ArchiveState =
  'usable' | 'no longer exists' | 'failed verification' | { readonly doubt: string };

/** What the storage holds of a guest's recorded backups. */
export interface Presence {
  /** The time of the newest backup that can be restored. */
  readonly usableSeconds: number | undefined;
  readonly newest: ArchiveState;
}

const NOT_LISTED = { doubt: 'that backup has not been listed yet' };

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
  wanted(): [place: string, newestSeconds: number][] {
    return [...this.#used()].filter(
      ([place]) => statusOf(this.#backups.cluster, place) === 'active',
    );
  }

  /** An item for each place that has no listing. */
  listItems(): Item[] {
    return [...this.#used().keys()].flatMap((place): Item[] => {
      const listing = this.#listingOf(place);
      if ('volumes' in listing) return [];
      const unlisted = (reason: string): Item => unreadable(`backup list of ${place}`, reason);
      // Skipped, so that an earlier error stays open across a restart.
      if ('doubt' in listing) return [{ ...unlisted(listing.doubt), state: 'skipped' }];
      const advice = 'if it cannot be listed, add it to the parameter unlisted_storage';
      return [unlisted(`${listing.error}; ${advice}`)];
    });
  }

  /** Also drops the older backups that are gone from the record, which has room for few. */
  of(vmid: number, target: string, record: TargetRecord): Presence {
    const { cluster } = this.#backups;
    const place = this.#placeOf(target);
    if (this.#unlisted.includes(place))
      return { usableSeconds: record.successSeconds, newest: 'usable' };
    const listing = this.#listingOf(place);
    if (!('volumes' in listing)) {
      const doubt = 'doubt' in listing ? listing.doubt : `${place} cannot be listed`;
      return { usableSeconds: undefined, newest: { doubt } };
    }
    const isShared = cluster.storage.some((one) => one.storage === place && one.shared === 1);
    const archives = record.archives ?? [];
    const states = archives.map((archive) => stateOf(archive, vmid, listing, isShared));
    record.archives = archives.filter((_, at) => at === 0 || states[at] !== 'no longer exists');
    const usableSeconds = archives[states.indexOf('usable')]?.atSeconds;
    return { usableSeconds, newest: states[0] ?? NOT_LISTED };
  }

  /** The places with recorded backups, each with the time of the newest. */
  #used(): Map<string, number> {
    const { cluster, jobs, history } = this.#backups;
    const used = new Map<string, number>();
    for (const job of jobs) {
      const place = this.#placeOf(targetOf(job));
      if (this.#unlisted.includes(place)) continue;
      for (const { vmid } of cluster.guests.filter((guest) => includes(job, guest))) {
        const { successSeconds } = recordOf(history, vmid, targetOf(job));
        if (successSeconds) used.set(place, Math.max(successSeconds, used.get(place) ?? 0));
      }
    }
    return used;
  }

  #listingOf(place: string): ListingResult | { readonly doubt: string } {
    const status = statusOf(this.#backups.cluster, place);
    if (status === 'disabled') return { error: 'the storage is disabled or removed on this node' };
    // It has its own alert.
    if (status === 'inactive') return { doubt: `${place} is inactive` };
    return this.#results.get(place) ?? { doubt: `waiting for the backup list of ${place}` };
  }

  #placeOf(target: string): string {
    return target || this.#backups.cluster.configured.backupDefault;
  }
}

/** The API omits storage that is disabled, or that the token cannot see. */
function statusOf(
  { configured, storage }: Cluster,
  place: string,
): 'active' | 'inactive' | 'disabled' {
  const listed = storage.find((one) => one.storage === place);
  if (listed !== undefined) return listed.status === 'available' ? 'active' : 'inactive';
  return place.startsWith('/') || configured.storage.includes(place) ? 'active' : 'disabled';
}

function stateOf(
  { atSeconds, stamp, isFromPeer }: Archive,
  vmid: number,
  { volumes, coversSeconds }: Listing,
  isShared: boolean,
): ArchiveState {
  if (atSeconds > coversSeconds) return NOT_LISTED;
  const volume = volumes.get(vmid)?.find(({ name }) => name.includes(stamp));
  if (volume !== undefined) return volume.isDamaged ? 'failed verification' : 'usable';
  return isFromPeer && !isShared ? { doubt: 'that backup is on another node' } : 'no longer exists';
}
