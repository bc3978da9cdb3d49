import { fieldOf, stanzasOf } from '@/agent/collectors/debian/stanza';
import type { Host } from '@/agent/collectors/host';
import { compareDebVersions } from '@/common/base/package-versions/deb-version';
import type { Update } from '../updates/query-updates';
import { type InstalledPackages, packageKey, readInstalledPackages } from './installed-packages';
import { findPackageLists, openPackageList, type PackageList } from './package-lists';

export interface PendingUpdates {
  readonly installed: number;
  readonly updates: readonly Update[];
  /** The number of updates to held packages. */
  readonly held: number;
  /** Lists excluded from `updates`, with reasons. */
  readonly leftOut: readonly string[];
  /** The number of lists; zero if `apt-get update` has never run. */
  readonly lists: number;
  readonly readableLists: number;
  readonly hasSecurityList: boolean;
  /** Origins of pending updates that have no security list. */
  readonly unclassified: readonly string[];
}

/** Uncompressed size. A typical host has 50 to 150 MB. */
const LIST_BYTES_MAX = 512 * 1024 * 1024;

/**
 * Finds upgrades in apt's cached lists, using default priorities without pins; see
 * apt_preferences(5).
 * @param securityOrigins all of their updates count as security updates
 * @throws {HostFileError} if the dpkg status file is unreadable
 */
export async function findPendingUpdates(
  host: Host,
  signal: AbortSignal,
  securityOrigins: readonly string[] = [],
): Promise<PendingUpdates> {
  const installed = await readInstalledPackages(host);
  const { lists: found, unreadable } = findPackageLists(host);
  const lists = found.map((list) =>
    securityOrigins.includes(list.origin) ? { ...list, isSecurity: true } : list,
  );
  const classified = lists.flatMap(({ origin, isSecurity }) => (isSecurity ? origin : []));
  const candidates = new Candidates(installed);
  const leftOut = [
    ...unreadable.map((name) => `${name}: unsupported compression`),
    ...pinFiles(host).map((path) => `${path}: its pins are not applied`),
  ];
  let bytesLeft = LIST_BYTES_MAX;
  let readableLists = 0;
  for (const list of lists) {
    signal.throwIfAborted();
    if (bytesLeft <= 0) {
      leftOut.push(
        `${list.path}: package lists exceed the ${LIST_BYTES_MAX / 1_048_576} MiB limit`,
      );
      continue;
    }
    try {
      bytesLeft -= await readList(host, list, candidates, signal);
      readableLists += 1;
    } catch (error) {
      leftOut.push(`${list.path}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  signal.throwIfAborted();
  const pending = candidates.pending();
  return {
    installed: installed.packages.size,
    updates: pending.filter(({ held, security }) => !held || security),
    held: pending.filter(({ held }) => held).length,
    leftOut,
    lists: lists.length + unreadable.length,
    readableLists,
    hasSecurityList: found.some(({ isSecurity }) => isSecurity),
    unclassified: candidates.ordinaryOrigins().filter((origin) => !classified.includes(origin)),
  };
}

function pinFiles(host: Host): string[] {
  const folder = '/etc/apt/preferences.d';
  const paths = ['/etc/apt/preferences', ...host.list(folder).map((name) => `${folder}/${name}`)];
  return paths.filter((path) => /^Pin-Priority:/im.test(host.tryText(path) ?? ''));
}

/** @returns the number of bytes read */
async function readList(
  host: Host,
  list: PackageList,
  candidates: Candidates,
  signal: AbortSignal,
): Promise<number> {
  let bytes = 0;
  async function* bounded(): AsyncGenerator<Uint8Array> {
    for await (const piece of openPackageList(host, list, signal)) {
      signal.throwIfAborted();
      bytes += piece.length;
      if (bytes > LIST_BYTES_MAX) throw new Error('the list is too large');
      yield piece;
    }
  }
  const isWanted = (name: string) => candidates.concern(name);
  for await (const stanza of stanzasOf(bounded(), isWanted)) {
    if (list.isSecurity || !isPhased(stanza)) candidates.consider(stanza, list);
  }
  return bytes;
}

/** apt holds such a version back on some hosts until its rollout completes. */
function isPhased(stanza: string): boolean {
  return Number(fieldOf(stanza, 'Phased-Update-Percentage') ?? 100) < 100;
}

interface Offer {
  readonly version: string;
  readonly origin: string;
}

interface Candidate {
  normal?: Offer;
  reluctant?: Offer;
  /** The installed version is in a list of normal priority. */
  isCurrent?: true;
  isSecurity?: true;
}

/** The latest version of each installed package in the lists read so far. */
class Candidates {
  readonly #installed: InstalledPackages;
  readonly #names: ReadonlySet<string>;
  readonly #found = new Map<string, Candidate>();

  constructor(installed: InstalledPackages) {
    this.#installed = installed;
    this.#names = new Set([...installed.packages.values()].map(({ name }) => name));
  }

  /** Whether a package of this name is installed, for whatever architecture. */
  concern(name: string): boolean {
    return this.#names.has(name);
  }

  /** @param stanza an entry of a package list */
  consider(stanza: string, { priority, isSecurity, origin }: PackageList): void {
    if (priority === 'manual') return;
    const name = fieldOf(stanza, 'Package') ?? '';
    const architecture = fieldOf(stanza, 'Architecture') ?? '';
    const key = packageKey(name, architecture, this.#installed.architecture);
    const installed = this.#installed.packages.get(key);
    const version = installed && fieldOf(stanza, 'Version');
    if (!version) return;

    const candidate = this.#found.get(key) ?? {};
    this.#found.set(key, candidate);
    const difference = compareDebVersions(version, installed.version);
    if (difference === 0 && priority === 'normal') candidate.isCurrent = true;
    if (difference <= 0) return;
    if (isSecurity) candidate.isSecurity = true;
    const known = candidate[priority];
    if (known === undefined || compareDebVersions(version, known.version) > 0)
      candidate[priority] = { version, origin };
  }

  /** The origins of the pending updates that are neither security updates nor held. */
  ordinaryOrigins(): string[] {
    const origins = [...this.#found]
      .filter(([key, { isSecurity }]) => !isSecurity && !this.#installed.packages.get(key)?.held)
      .flatMap(([, found]) => offerOf(found)?.origin ?? []);
    return [...new Set(origins)].sort();
  }

  pending(): Update[] {
    return [...this.#found].flatMap(([key, found]) => {
      const installed = this.#installed.packages.get(key);
      const candidate = offerOf(found)?.version;
      if (installed === undefined || candidate === undefined) return [];
      const { name, version, held } = installed;
      const security = found.isSecurity ?? false;
      return [{ name, installed: version, candidate, security, ...(held && { held }) }];
    });
  }
}

function offerOf({ normal, reluctant, isCurrent }: Candidate): Offer | undefined {
  return normal ?? (isCurrent ? undefined : reluctant);
}
