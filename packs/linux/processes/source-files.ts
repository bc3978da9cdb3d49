import { posix } from 'node:path';
import type { CodeLocations } from './code-locations';
import type { Language } from './languages';
import { LatestChanges } from './latest-changes';
import { type LibrarySummaries, type LibrarySummary, NAMES_MAX } from './library-summaries';
import type { ProcessFiles } from './process-files';
import { isInstalled } from './replaced-files';

/** Beyond these limits, every library is assumed to be in use. */
const FOLLOWED_BYTES_MAX = 24 * 1_048_576;
const FOLLOWED_ENTRIES_MAX = 10_000;
const NAME_LENGTH_MAX = 255;
const NOT_LOADED = /^(?:__pycache__|tests?|\..*)$/;
const HAS_EXTENSION = /\.[a-z]{1,4}$/;
/** Applications also name modules in strings, as in Django's settings. */
const QUOTED_NAME = /['"]([A-Za-z][\w-]*)[.:/'"]/g;

type Origin = 'application' | 'libraries' | 'standard';
/** `unread` examines files without following their imports, and is exempt from those limits. */
type Way = 'libraries' | 'standard' | 'unread';
/** `undefined` stands for other work, so that the caller can pause. */
type Paths<Result = void> = Generator<string | undefined, Result>;

interface Library {
  readonly path: string;
  readonly origin: Origin;
}

/**
 * The installed source files that a process may have loaded. A library counts as a whole, which
 * includes the plugins that it loads by name, so its latest changed files represent it.
 */
export class SourceFiles {
  readonly #files: ProcessFiles;
  readonly #language: Language;
  readonly #locations: CodeLocations;
  readonly #summaries: LibrarySummaries;
  /** The top-level entries of all directories by library name, until they are imported. */
  readonly #index = new Map<string, Library[]>();
  readonly #imported = new Set<Library>();
  readonly #seen = new Set<string>();
  #followedBytes = 0;
  #followedEntries = 0;
  #hasComputedImport = false;
  #isExact = false;

  constructor(
    files: ProcessFiles,
    language: Language,
    locations: CodeLocations,
    summaries: LibrarySummaries,
  ) {
    this.#summaries = summaries;
    this.#files = files;
    this.#language = language;
    this.#locations = locations;
    for (const origin of ['libraries', 'standard', 'application'] as const)
      for (const directory of locations[origin]) this.#addToIndex(directory, origin);
  }

  /** Those that its code imports by name. */
  *imported(): Paths {
    const { scripts, isKnown } = this.#locations;
    const loaders = this.#index.get(this.#language.loader ?? '') ?? [];
    for (const word of this.#locations.arguments) {
      this.#import(word.replace(/^(?:-m|--[\w-]+=|\[)/, ''));
      this.#follow(word, 'application');
    }
    for (const script of scripts) {
      if (isInstalled(script)) yield script;
      this.#follow(this.#files.read(script) ?? '', 'application');
    }
    const isComplete = yield* this.#importedFiles();
    const hasLoader = this.#hasComputedImport || loaders.some((one) => this.#imported.has(one));
    this.#isExact = isComplete && isKnown && !hasLoader && !this.#files.hasHiddenCode;
  }

  /** Every library, if `imported` could not establish what is loaded. */
  *guessed(): Paths {
    const { libraries, standard } = this.#locations;
    if (!this.#isExact) yield* this.#summarised([...libraries, ...standard], 'unread');
  }

  #addToIndex(directory: string, origin: Origin): void {
    for (const entry of this.#files.list(directory)) {
      const name = nameOf(entry);
      if (name === '') continue;
      const library = { path: posix.join(directory, entry), origin };
      if (!this.#index.get(name)?.push(library)) this.#index.set(name, [library]);
      const mayBeScript = origin === 'application' && this.#language.source.test(entry);
      if (mayBeScript && !this.#locations.isKnown) this.#imported.add(library);
    }
  }

  /** @returns false if a limit was reached */
  *#importedFiles(): Paths<boolean> {
    for (const { path, origin } of this.#imported) {
      if (origin === 'application') yield* this.#applicationFiles(path);
      else yield* this.#summarised([path], origin);
      if (this.#isOverLimit()) return false;
    }
    return true;
  }

  #isOverLimit(): boolean {
    return this.#followedBytes > FOLLOWED_BYTES_MAX || this.#followedEntries > FOLLOWED_ENTRIES_MAX;
  }

  /** Only those that are installed count. */
  *#applicationFiles(path: string): Paths {
    for (const file of this.#walk(path, this.#seen)) {
      this.#followedEntries += 1;
      if (this.#isOverLimit()) return;
      if (file !== undefined) this.#follow(this.#files.read(file) ?? '', 'application');
      yield file !== undefined && isInstalled(file) ? file : undefined;
    }
  }

  /** Reads these paths, unless another process of this scan has done so. */
  *#summarised(paths: readonly string[], way: Way): Paths {
    const files = this.#files;
    // An application can be in a library's directory.
    for (const path of paths) this.#seen.add(files.resolve(path) ?? '');
    const key = this.#summaries.keyOf(files, [this.#language.source.source, way, paths]);
    const known = this.#summaries.get(key);
    const summary = known ?? (yield* this.#summarise(paths, way));
    for (const { file } of summary.changes) yield file;
    if (known !== undefined) {
      for (const name of known.imports) this.#import(name);
      this.#hasComputedImport ||= known.hasComputedImport;
      files.hasHiddenCode ||= known.hasHiddenCode;
      this.#followedBytes += known.bytes;
      this.#followedEntries += known.entries;
    } else if (way === 'unread' || !this.#isOverLimit()) this.#summaries.add(key, summary, files);
  }

  *#summarise(paths: readonly string[], way: Way): Paths<LibrarySummary> {
    const files = this.#files;
    const [latest, seen, imports] = [
      new LatestChanges(files),
      new Set<string>(),
      new Set<string>(),
    ];
    const bytesBefore = this.#followedBytes;
    let hasComputedImport = false;
    for (const file of this.#walkAll(paths, seen)) {
      this.#followedEntries += 1;
      if (way !== 'unread' && this.#isOverLimit()) break;
      yield undefined;
      if (file === undefined) continue;
      latest.add(file);
      if (way === 'libraries' && this.#follow(files.read(file) ?? '', way, imports))
        hasComputedImport = true;
    }
    return {
      changes: latest.list(),
      imports,
      hasComputedImport,
      hasHiddenCode: files.hasHiddenCode,
      bytes: this.#followedBytes - bytesBefore,
      entries: seen.size,
    };
  }

  /**
   * @param names receives the imported names
   * @returns whether the text has a computed import
   */
  #follow(text: string, origin: Origin, names?: Set<string>): boolean {
    this.#followedBytes += text.length;
    const { imports, computed, comments } = this.#language;
    const code = comments ? text.replace(comments, '') : text;
    const isComputed = computed.test(code);
    this.#hasComputedImport ||= isComputed;
    for (const form of origin === 'application' ? [imports, QUOTED_NAME] : [imports]) {
      for (const [, list = ''] of code.matchAll(form))
        for (const entry of list.split(',')) this.#import(entry.trim(), names);
    }
    return isComputed;
  }

  #import(reference: string, names?: Set<string>): void {
    const name = nameOf(reference);
    // A copy, because a substring would keep the whole source text in memory.
    if (names?.has(name) === false && names.size < NAMES_MAX && name.length <= NAME_LENGTH_MAX)
      names.add(Buffer.from(name).toString());
    for (const library of this.#index.get(name) ?? []) this.#imported.add(library);
    this.#index.delete(name);
  }

  *#walkAll(paths: readonly string[], seen: Set<string>): Paths {
    for (const path of paths) yield* this.#walk(path, seen);
  }

  *#walk(path: string, seen: Set<string>): Paths {
    const isSource = this.#language.source.test(path);
    if (!isSource && HAS_EXTENSION.test(path)) return;
    const real = this.#files.resolve(path);
    if (real === undefined || seen.has(real)) return;
    seen.add(real);
    yield isSource ? real : undefined;
    if (isSource || this.#files.kindOf(real) !== 'directory') return;
    for (const name of this.#files.list(real))
      if (!NOT_LOADED.test(name)) yield* this.#walk(posix.join(real, name), seen);
  }
}

function nameOf(text: string): string {
  return /^[\w@-]*/.exec(text)?.[0] ?? '';
}
