import { basename, dirname, join } from 'node:path';
import {
  isSameFile,
  isUnchanged,
  placeOf,
  START,
  type TrackedFile,
  type TrackedFiles,
} from './file-cursor';
import { type DiskFile, isGlob } from './log-directory';
import type { FilePosition } from './log-file';
import { type LogListing, nameOf } from './log-listing';
import { isCompressed, rotationOf, schemeOf, withoutCompression } from './log-names';

const ROTATED_MAX = 8;
const SEEN_MAX = 64;
const PROOF_BYTES = 64;

/** Compression keeps a file's time, but some programs round it to seconds. */
const secondOf = (ms: number): number => Math.floor(ms / 1_000);
const isOlder = ({ stats }: DiskFile, { modifiedMs }: TrackedFile): boolean =>
  secondOf(stats.mtimeMs) < secondOf(modifiedMs);

/** Written without a change in size. Unlike a write, `touch` also sets the access time. */
function isRewritten(tracked: TrackedFile, file: DiskFile): boolean {
  const { size, atimeMs, mtimeMs } = file.stats;
  const isSameSize = size === tracked.size && size === tracked.offset;
  if (file.path !== tracked.path || !isSameSize || isUnchanged(tracked, file)) return false;
  return !isSameFile(tracked, file) || atimeMs !== mtimeMs;
}

/**
 * Assigns each file of a log's directory to a tracked file, or treats it as new or as seen.
 * Content identifies a file, so rotation can rename, copy and compress it in any combination.
 */
export class RotationScan {
  readonly #listing: LogListing;
  readonly #before: TrackedFiles;
  /** The tracked files that may no longer be at their path. */
  readonly #moved: ReadonlySet<TrackedFile>;
  readonly #current: TrackedFile[] = [];
  readonly #rotated: TrackedFile[] = [];
  /** Files whose content is not to be delivered. */
  readonly #known: TrackedFile[];
  /** Where each moved file was found. */
  readonly #successors = new Map<TrackedFile, DiskFile>();
  /** The log's name for each archive that appeared since the last run. */
  readonly #newArchives: string[] = [];
  /** Not assigned yet, by path; oldest first. */
  readonly #free: Map<string, DiskFile>;

  constructor(listing: LogListing, before: TrackedFiles, moved: ReadonlySet<TrackedFile>) {
    this.#listing = listing;
    this.#before = before;
    this.#moved = moved;
    this.#known = [...before.seen];
    this.#free = new Map(listing.all.map((file) => [file.path, file]));
  }

  /** On the first run, all that exists is old. */
  async startAtEnds(): Promise<string[]> {
    const listing = this.#listing;
    for (const file of listing.all) {
      const isRotated =
        listing.isBeside(file) &&
        !isCompressed(file.path) &&
        rotationOf(nameOf(file), listing.logOf(file)) === 'suffix';
      if (listing.isNamed(file)) this.#add(this.#current, await listing.atEnd(file));
      else if (isRotated)
        this.#add(this.#rotated, await listing.atEnd(file).catch(() => undefined));
    }
    return [];
  }

  /** @returns the paths of the files whose last lines cannot be accounted for */
  async assign(): Promise<string[]> {
    const { current, rotated } = this.#before;
    for (const each of current) if (!this.#moved.has(each)) this.#add(this.#current, each);
    for (const each of rotated) if (!this.#moved.has(each)) this.#add(this.#rotated, each);
    // Empty files come last, because they have no content to prove a claim.
    const moved = [...this.#moved].sort(
      (a, b) => Number(a.offset === 0) - Number(b.offset === 0) || a.modifiedMs - b.modifiedMs,
    );
    for (const tracked of moved) await this.#follow(tracked, current.includes(tracked));
    for (const file of [...this.#free.values()]) await this.#addIfNew(file);
    return moved.filter((each) => this.#isLost(each)).map(({ path }) => path);
  }

  async result(): Promise<Omit<TrackedFiles, 'directoryMs'>> {
    const listing = this.#listing;
    const rotated = this.#stillFollowed();
    const followed = new Set([...this.#current, ...rotated].map(({ path }) => path));
    const logs = [basename(listing.source), ...this.#current.map(nameOf)];
    const isRelated = (name: string): boolean =>
      listing.matchesGlob(name) || logs.some((log) => rotationOf(name, log) !== undefined);
    const others = listing.all.filter(
      (file) => !followed.has(file.path) && isRelated(nameOf(file)),
    );
    const seen: TrackedFile[] = [];
    for (const file of others.slice(-SEEN_MAX)) {
      const bare: TrackedFile = { ...placeOf(file), ...START, origin: '', progress: 'done' };
      const earlier = this.#known.find((each) => isUnchanged(each, file));
      if (earlier !== undefined) seen.push({ ...earlier, path: file.path });
      else seen.push(isCompressed(file.path) ? bare : await listing.atEnd(file).catch(() => bare));
    }
    const sinceMs = others.at(-SEEN_MAX - 1)?.stats.mtimeMs ?? 0;
    return { current: this.#current, rotated, seen, sinceMs };
  }

  async #follow(tracked: TrackedFile, isCurrent: boolean): Promise<void> {
    if (!isCurrent) this.#known.push(tracked);
    for (const file of this.#candidates(tracked, isCurrent)) {
      // An archive is not decompressed again to prove that it is the same.
      if (!isCompressed(tracked.path) && !(await this.#continues(file, tracked))) continue;
      this.#successors.set(tracked, file);
      const list = isCurrent && file.path === tracked.path ? this.#current : this.#rotated;
      const progress = isUnchanged(tracked, file) ? tracked.progress : 'unread';
      return this.#add(list, { ...tracked, ...placeOf(file), progress });
    }
  }

  async #continues(file: DiskFile, tracked: TrackedFile): Promise<boolean> {
    const listing = this.#listing;
    return (await listing.contains(file, tracked.head ?? START)) && listing.contains(file, tracked);
  }

  /** The files that may continue a moved one, the most likely first. */
  #candidates(tracked: TrackedFile, isCurrent: boolean): DiskFile[] {
    const { origin, path, offset } = tracked;
    const free = [...this.#free.values()];
    const same = free.filter((file) => isSameFile(tracked, file));
    if (isCompressed(path)) return same;
    const isRotation = (file: DiskFile): boolean =>
      [origin, nameOf(tracked)].some((log) => rotationOf(nameOf(file), log) !== undefined);
    const isRelated = (file: DiskFile): boolean =>
      file.path === path || nameOf(file).startsWith(origin) || isRotation(file);
    const isNew = (file: DiskFile): boolean => !this.#known.some((each) => isUnchanged(each, file));
    const copies = free.filter((file) => isRelated(file) && !isOlder(file, tracked));
    // For an empty file, any new archive will do, because it is read from its start either way.
    if (offset === 0)
      return [
        ...same,
        ...copies.filter((file) => !isCurrent && isCompressed(file.path) && isNew(file)),
      ];
    const rank = (file: DiskFile): number => {
      if (file.path === path) return 3;
      if (!isRotation(file)) return 4;
      if (same.includes(file)) return 0;
      return isNew(file) ? 1 + Number(this.#isBeingCompressed(file)) : 5;
    };
    // Yesterday's file is not decompressed to find that it got no more lines.
    const isSettled = (file: DiskFile): boolean =>
      !isCurrent && tracked.isIdle === true && this.#isArchiveOf(tracked, file);
    const related = [...new Set([...same, ...copies])]
      .filter(
        (file) =>
          !isSettled(file) && !(this.#listing.allowsTruncation && isRewritten(tracked, file)),
      )
      .sort((a, b) => rank(a) - rank(b));
    // As in latest.log and 2027-01-01-1.log.gz. A short text may also be that of another log.
    const unrelated = free.filter(
      (file) =>
        offset >= PROOF_BYTES &&
        isCompressed(file.path) &&
        !isRelated(file) &&
        !isOlder(file, tracked),
    );
    return [...related, ...unrelated];
  }

  /** Adds a file that the source names, or an archive that came and went between two runs. */
  async #addIfNew(file: DiskFile): Promise<void> {
    const isNamed = this.#listing.isNamed(file);
    const origin = this.#originOf(file);
    const isArchive = origin !== undefined && !(await this.#isKnown(file));
    if (isArchive) this.#newArchives.push(origin);
    if (!isNamed && !isArchive) return;
    const copied = await this.#copiedUpTo(file);
    if (copied !== undefined && !isNamed) return;
    this.#add(isNamed ? this.#current : this.#rotated, {
      ...placeOf(file),
      ...(copied ?? START),
      origin: origin ?? this.#listing.logOf(file),
      progress: 'unread',
    });
  }

  /** The log that a file is an archive of, if that log may have been rotated since the last run. */
  #originOf(file: DiskFile): string | undefined {
    const listing = this.#listing;
    const name = nameOf(file);
    const isBeside = listing.isBeside(file);
    if (isBeside && isCompressed(name) && listing.matchesGlob(name))
      return withoutCompression(name);
    const logs = [{ path: listing.source }, ...listing.live, ...this.#before.current].map(nameOf);
    const origin = logs.find(
      (log) =>
        rotationOf(name, log) !== undefined &&
        // A subdirectory with a log of the same name belongs to another program.
        (isBeside || !listing.has(join(dirname(file.path), log))) &&
        this.#mayBeRotatedTo(log, file),
    );
    return (
      origin ?? this.#before.current.find((each) => this.#followsSuccessor(each, file))?.origin
    );
  }

  /** Whether a file is newer than a rotated log, and named like it, in whatever scheme. */
  #followsSuccessor(tracked: TrackedFile, file: DiskFile): boolean {
    const successor = this.#successors.get(tracked);
    if (successor === undefined || successor.path === tracked.path) return false;
    const { birthtimeMs, mtimeMs } = file.stats;
    const isNewer =
      mtimeMs >= successor.stats.mtimeMs && (birthtimeMs || mtimeMs) > tracked.modifiedMs;
    return isNewer && schemeOf(file.path) === schemeOf(successor.path);
  }

  #mayBeRotatedTo(log: string, file: DiskFile): boolean {
    const tracked = this.#before.current.find((each) => nameOf(each) === log);
    if (tracked === undefined) return true;
    if (!this.#moved.has(tracked) || isOlder(file, tracked)) return false;
    const successor = this.#successors.get(tracked);
    if (successor === undefined) return true;
    if (successor.path === tracked.path) return tracked.offset === 0;
    const name = nameOf(file);
    return rotationOf(name, log) === 'suffix' || schemeOf(name) === schemeOf(nameOf(successor));
  }

  async #isKnown(file: DiskFile): Promise<boolean> {
    const { stats, path } = file;
    if (stats.mtimeMs <= this.#before.sinceMs) return true;
    if (this.#known.some((each) => isUnchanged(each, file))) return true;
    if (await this.#isShortCopy(file)) return true;
    const earlier = this.#known.find((each) => isSameFile(each, file));
    // Another program's log, which has grown.
    if (!isCompressed(path)) return earlier !== undefined && this.#listing.contains(file, earlier);
    return (
      earlier?.size === stats.size ||
      this.#known.some((each) => !this.#successors.has(each) && this.#isArchiveOf(each, file)) ||
      this.#isBeingCompressed(file)
    );
  }

  /** A run between copying and truncating reads further than the copy goes. That is a gap already. */
  async #isShortCopy(file: DiskFile): Promise<boolean> {
    for (const tracked of this.#before.current) {
      const { head } = tracked;
      if (!head?.offset || !this.#moved.has(tracked) || this.#successors.has(tracked)) continue;
      if (await this.#listing.contains(file, head)) return true;
    }
    return false;
  }

  /** Whether a file is the compressed form of one that was read to its end, judged by its time. */
  #isArchiveOf({ path, progress, modifiedMs }: TrackedFile, file: DiskFile): boolean {
    const times = [Math.floor(modifiedMs), secondOf(modifiedMs) * 1_000];
    const isPair = !isCompressed(path) && isCompressed(file.path);
    return isPair && progress === 'done' && times.includes(Math.floor(file.stats.mtimeMs));
  }

  /** Its original still exists. Logback gives that a temporary name. */
  #isBeingCompressed({ path }: DiskFile): boolean {
    const hasTemporary = [...this.#successors.values()].some((each) => each.path.endsWith('.tmp'));
    return isCompressed(path) && (hasTemporary || this.#listing.has(withoutCompression(path)));
  }

  /** The end of a file that merely repeats a current one, as after logrotate's `copy`. */
  async #copiedUpTo(file: DiskFile): Promise<FilePosition | undefined> {
    const listing = this.#listing;
    const log = listing.live.find(
      (each) =>
        rotationOf(nameOf(file), nameOf(each)) !== undefined &&
        this.#before.current.some((old) => old.path === each.path && isSameFile(old, each)),
    );
    const end = log && (await listing.positionAt(file, log.stats.size + 1));
    return log && end?.offset && (await listing.contains(log, end)) ? end : undefined;
  }

  #isLost(tracked: TrackedFile): boolean {
    const { offset, origin, path, progress, size, isIdle } = tracked;
    const successor = this.#successors.get(tracked);
    const isReplaced = this.#current.some((each) => each.path === path);
    const isFinished =
      !this.#before.current.includes(tracked) ||
      (offset === 0 && origin !== nameOf(tracked)) ||
      (isGlob(this.#listing.source) && isIdle === true && !isReplaced);
    if (isFinished) return successor === undefined && progress !== 'done' && size > 0;
    if (offset > 0) return successor === undefined || isRewritten(tracked, successor);
    return (successor === undefined || successor.path === path) && this.#wasEmptied(tracked);
  }

  /** Whether an empty log got lines that are no longer anywhere. */
  #wasEmptied(tracked: TrackedFile): boolean {
    const added = this.#newArchives.filter((log) => log === tracked.origin).length;
    const isOwn = (file: { readonly path: string }): boolean =>
      rotationOf(nameOf(file), tracked.origin) !== undefined;
    // Rotation deletes the oldest files first, so none is missing while an older one remains.
    if (added > 0)
      return (
        added > 1 && this.#known.some(isOwn) && this.#listing.all.filter(isOwn).length === added
      );
    const successor = this.#successors.get(tracked);
    return successor === undefined || isRewritten(tracked, successor);
  }

  /** The newest rotated files, and those that are unread or that the source names. */
  #stillFollowed(): TrackedFile[] {
    const named = new Set(this.#listing.live.map(({ path }) => path));
    const isFollowed = ({ path, progress }: TrackedFile, at: number): boolean => {
      // The last archive shows that the log was rotated, and is only not created yet.
      if (progress !== 'done' || (at === 0 && named.size === 0)) return true;
      return !isCompressed(path) && (at < ROTATED_MAX || named.has(path));
    };
    return this.#rotated.sort((a, b) => b.modifiedMs - a.modifiedMs).filter(isFollowed);
  }

  #add(list: TrackedFile[], tracked: TrackedFile | undefined): void {
    if (tracked === undefined) return;
    list.push(tracked);
    this.#free.delete(tracked.path);
  }
}
