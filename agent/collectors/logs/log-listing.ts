import { basename, dirname } from 'node:path';
import { placeOf, START, type TrackedFile } from './file-cursor';
import { encodingOf } from './line-splitter';
import { type DiskFile, isGlob, listFiles } from './log-directory';
import { type FilePosition, LogFile, MARK_BYTES } from './log-file';
import { isCompressed, matchesName, rotationOf, withoutCompression } from './log-names';
import type { CompleteRead } from './log-reading';

export const nameOf = ({ path }: { readonly path: string }): string => basename(path);

/** The files of a source and those that may be their rotated copies, at one moment. */
export class LogListing {
  readonly source: string;
  /** The regular files that the source names. */
  readonly live: readonly DiskFile[];
  /** With the live files; oldest first. */
  all: readonly DiskFile[] = [];
  readonly #complete: CompleteRead | undefined;

  constructor(source: string, live: readonly DiskFile[], complete: CompleteRead | undefined) {
    this.source = source;
    this.live = live;
    this.#complete = complete;
  }

  get allowsTruncation(): boolean {
    return this.#complete?.allowsTruncation === true;
  }

  /**
   * @param origins the names of logs that were tracked
   * @param hasMoved a file may have been renamed, to any name
   */
  async list(origins: readonly string[], hasMoved: boolean): Promise<void> {
    const logs = [basename(this.source), ...this.live.map(nameOf), ...origins];
    const stems = [...new Set(logs.map((name) => /^.[^.*\d]*/.exec(name)?.[0] ?? ''))];
    const isComplete = this.#complete !== undefined;
    const isWanted = (name: string, depth: number): boolean =>
      (isComplete || !isCompressed(name)) &&
      ((depth === 0 && hasMoved) ||
        stems.some((stem) => name.startsWith(stem)) ||
        this.matchesGlob(name));
    const listed = await listFiles(dirname(this.source), isWanted, isComplete);
    const byPath = new Map([...listed, ...this.live].map((file) => [file.path, file]));
    this.all = [...byPath.values()].sort((a, b) => a.stats.mtimeMs - b.stats.mtimeMs);
  }

  /** Whether the source names it. The archives that a glob matches count as rotated files. */
  isNamed(file: DiskFile): boolean {
    return this.live.includes(file) && !(isGlob(this.source) && isCompressed(file.path));
  }

  /** Whether it is in the source's own directory. */
  isBeside({ path }: DiskFile): boolean {
    return dirname(path) === dirname(this.source);
  }

  has(path: string): boolean {
    return this.all.some((file) => file.path === path);
  }

  matchesGlob(name: string): boolean {
    const glob = basename(this.source);
    return isGlob(glob) && [name, withoutCompression(name)].some((each) => matchesName(each, glob));
  }

  /** The name of the live log that a file's name derives from, or else its own. */
  logOf(file: DiskFile): string {
    const name = nameOf(file);
    const logs = this.live.map(nameOf).filter((log) => rotationOf(name, log) !== undefined);
    return logs.sort((a, b) => a.length - b.length)[0] ?? name;
  }

  /** @throws {HostFileError} if it is unreadable */
  async atEnd(found: DiskFile): Promise<TrackedFile> {
    await using file = await LogFile.open(found.path, this.#complete);
    const position = (await file?.positionAt(await file.end())) ?? START;
    const encoding = file && encodingOf(await file.bytes(0, 64));
    const head = await file?.positionAt(Math.min(MARK_BYTES, position.offset));
    const origin = this.logOf(found);
    return { ...placeOf(file ?? found), ...position, head, origin, encoding, progress: 'done' };
  }

  /** The position after a file's first bytes. */
  async head({ path }: DiskFile): Promise<FilePosition> {
    await using file = await LogFile.open(path, this.#complete);
    return (await file?.positionAt(Math.min(MARK_BYTES, await file.end()))) ?? START;
  }

  async contains(file: DiskFile, { offset, mark }: FilePosition): Promise<boolean> {
    const found = offset === 0 ? START : await this.positionAt(file, offset);
    return found?.offset === offset && found.mark === mark;
  }

  /** `undefined` if the file is gone, unreadable or damaged. */
  async positionAt({ path }: DiskFile, offset: number): Promise<FilePosition | undefined> {
    try {
      await using file = await LogFile.open(path, this.#complete);
      return await file?.positionAt(offset);
    } catch {
      return undefined;
    }
  }
}
