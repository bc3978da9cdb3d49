// The API lists backups only for tokens that may delete them, so the agent lists them as root.
import { once } from 'node:events';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { numeric } from './api';
import { reasonText } from './item';
import type { Deletion } from './tasks';

export interface Volume {
  readonly name: string;
  readonly isDamaged: boolean;
}

/** The backups on a storage, or in a directory. */
export interface Listing {
  /** By guest ID. */
  readonly volumes: ReadonlyMap<number, readonly Volume[]>;
  /** The time of the newest backup that was known when the listing began. */
  readonly coversSeconds: number;
}

export type ListingResult = Listing | { readonly error: string };

interface Attempt {
  readonly begunMs: number;
  readonly isRunning: boolean;
  /** The deletion tasks that had ended when it began. */
  readonly upids: readonly string[];
  readonly failures: number;
  readonly error?: string;
  readonly last?: (Listing & { readonly atMs: number }) | undefined;
}

/** A listing starts a Perl program of over 100 MB, and wakes sleeping disks. */
const INTERVAL_MS = 3_600_000;
const RETRY_MS = 240_000;
const FAILURES_TOLERATED = 2;
/** Proxmox waits two minutes for a backup server, which is longer than a collector may run. */
const TIMEOUT_MS = 150_000;
/** About 50,000 backups. */
const BYTES_MAX = 16 * 1_048_576;

const volumesForm = z.array(
  z.object({
    volid: z.string(),
    vmid: numeric.nullish(),
    verification: z.object({ state: z.string() }).nullish(),
  }),
);

/** Lists backups in the background. A place is the name of a storage, or an absolute path. */
export class BackupListings {
  readonly #attempts = new Map<string, Attempt>();
  readonly #firstListings: Promise<void>[] = [];
  /** A listing has ended since the last call of `results`. */
  hasNews = false;

  /** Omits places that have no recent listing and no lasting error. */
  results(nowMs: number): Map<string, ListingResult> {
    this.hasNews = false;
    const results = new Map<string, ListingResult>();
    for (const [place, { begunMs, isRunning, failures, error = '', last }] of this.#attempts) {
      if (isRunning && nowMs - begunMs > 2 * TIMEOUT_MS)
        results.set(place, { error: 'the listing does not end' });
      else if (failures > FAILURES_TOLERATED) results.set(place, { error });
      else if (last !== undefined && nowMs - last.atMs < 2 * INTERVAL_MS) results.set(place, last);
    }
    return results;
  }

  /** Starts a listing if one is due, or if the last one precedes a backup or a deletion. */
  refresh(host: Host, place: string, newestSeconds: number, deletions: readonly Deletion[]): void {
    const begunMs = host.nowMs();
    const before = this.#attempts.get(place);
    const upids = deletions.filter(({ storage }) => storage === place).map(({ upid }) => upid);
    if (before !== undefined && !isDue(before, begunMs, newestSeconds, upids)) return;
    const running = { failures: 0, ...before, begunMs, upids, isRunning: true };
    this.#attempts.set(place, running);
    const ended = (place.startsWith('/') ? listDirectory : listStorage)(host, place)
      .then(
        (volumes) => ({
          failures: 0,
          last: { volumes, coversSeconds: newestSeconds, atMs: begunMs },
        }),
        (error: unknown) => ({
          failures: running.failures + 1,
          error: reasonText(messageOf(error)),
        }),
      )
      .then((result) => {
        this.#attempts.set(place, { ...running, ...result, isRunning: false });
        this.hasNews = true;
      });
    if (before === undefined) this.#firstListings.push(ended);
  }

  /** Waits for listings that have just begun and have no predecessor. @returns whether any ended */
  async awaitFirst(limitMs: number): Promise<boolean> {
    const pending = this.#firstListings.splice(0);
    if (pending.length === 0) return false;
    await Promise.race([Promise.all(pending), once(AbortSignal.timeout(limitMs), 'abort')]);
    return this.hasNews;
  }
}

function isDue(
  attempt: Attempt,
  nowMs: number,
  newestSeconds: number,
  upids: readonly string[],
): boolean {
  if (attempt.isRunning) return false;
  if (attempt.failures > 0) return nowMs - attempt.begunMs >= RETRY_MS;
  if (upids.some((upid) => !attempt.upids.includes(upid))) return true;
  const isCovered = newestSeconds <= (attempt.last?.coversSeconds ?? 0);
  return !isCovered || nowMs - attempt.begunMs >= INTERVAL_MS;
}

async function listStorage(host: Host, storage: string): Promise<Listing['volumes']> {
  const path = `/nodes/localhost/storage/${storage}/content`;
  const words = ['pvesh', 'get', path, '--content', 'backup', '--output-format', 'json'];
  const output = await programOutput(host, words, { ...limits(), isPrivileged: true });
  // Storage plugins may print lines of their own before the result.
  const read = volumesForm.safeParse(parseJson(output.trim().split('\n').at(-1) ?? ''));
  if (!read.success) throw new Error('pvesh printed an invalid list');
  return byGuest(read.data);
}

async function listDirectory(host: Host, path: string): Promise<Listing['volumes']> {
  const names = (await programOutput(host, ['ls', '-1', '--', path], limits())).split('\n');
  const archive = /^vzdump-[a-z]+-(\d+)-.*\.(?:vma|tar|tgz)(?:\.(?:gz|lzo|zst|bz2))?$/;
  return byGuest(names.map((volid) => ({ volid, vmid: Number(archive.exec(volid)?.[1]) })));
}

function limits() {
  return { timeoutMs: TIMEOUT_MS, outputBytesMax: BYTES_MAX, signal: new AbortController().signal };
}

function byGuest(found: z.output<typeof volumesForm>): Listing['volumes'] {
  const volumes = new Map<number, Volume[]>();
  for (const { volid, vmid, verification } of found) {
    if (!vmid) continue;
    const own = volumes.get(vmid) ?? [];
    own.push({ name: volid, isDamaged: verification?.state === 'failed' });
    volumes.set(vmid, own);
  }
  return volumes;
}
