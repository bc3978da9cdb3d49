import { posix } from 'node:path';
import type { CodeLocations } from './code-locations';
import type { Language } from './languages';
import type { ProcessFiles } from './process-files';
import { isInstalled } from './replaced-files';

/** Beyond these limits, every library is assumed to be in use. */
const FOLLOWED_BYTES_MAX = 24 * 1_048_576;
const FOLLOWED_ENTRIES_MAX = 10_000;
const NOT_LOADED = /^(?:__pycache__|tests?|\..*)$/;
const HAS_EXTENSION = /\.[a-z]{1,4}$/;
/** Applications also name modules in strings, as in Django's settings. */
const QUOTED_NAME = /['"]([A-Za-z][\w-]*)[.:/'"]/g;

type Origin = 'application' | 'libraries' | 'standard';
/** `undefined` stands for other work, so that the caller can pause. */
type Paths<Result = void> = Generator<string | undefined, Result>;

interface Library {
  readonly path: string;
  readonly origin: Origin;
}

/**
 * The installed source files that a process may have loaded. A library counts as a whole, which
 * includes the plugins that it loads by name.
 */
export class SourceFiles {
  readonly #files: ProcessFiles;
  readonly #language: Language;
  readonly #locations: CodeLocations;
  /** The top-level entries of all directories by library name, until they are imported. */
  readonly #index = new Map<string, Library[]>();
  readonly #imported = new Set<Library>();
  readonly #seen = new Set<string>();
  #followedBytes = 0;
  #hasComputedImport = false;

  constructor(files: ProcessFiles, language: Language, locations: CodeLocations) {
    this.#files = files;
    this.#language = language;
    this.#locations = locations;
    for (const origin of ['libraries', 'standard', 'application'] as const)
      for (const directory of locations[origin]) this.#addToIndex(directory, origin);
  }

  *[Symbol.iterator](): Paths {
    const { scripts, isKnown, libraries, standard } = this.#locations;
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
    if (isComplete && isKnown && !hasLoader && !this.#files.hasHiddenCode) return;
    this.#seen.clear();
    for (const directory of [...libraries, ...standard]) yield* this.#walk(directory);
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
      for (const file of this.#walk(path)) {
        if (this.#followedBytes > FOLLOWED_BYTES_MAX || this.#seen.size > FOLLOWED_ENTRIES_MAX)
          return false;
        yield file && this.#visit(file, origin);
      }
    }
    return true;
  }

  /** @returns the file, unless it is the application's own and not installed */
  #visit(file: string, origin: Origin): string | undefined {
    if (origin !== 'standard') this.#follow(this.#files.read(file) ?? '', origin);
    return origin !== 'application' || isInstalled(file) ? file : undefined;
  }

  #follow(text: string, origin: Origin): void {
    this.#followedBytes += text.length;
    const { imports, computed, comments } = this.#language;
    const code = comments ? text.replace(comments, '') : text;
    this.#hasComputedImport ||= computed.test(code);
    for (const form of origin === 'application' ? [imports, QUOTED_NAME] : [imports]) {
      for (const [, list = ''] of code.matchAll(form))
        for (const entry of list.split(',')) this.#import(entry.trim());
    }
  }

  #import(reference: string): void {
    const name = nameOf(reference);
    for (const library of this.#index.get(name) ?? []) this.#imported.add(library);
    this.#index.delete(name);
  }

  *#walk(path: string): Paths {
    const isSource = this.#language.source.test(path);
    if (!isSource && HAS_EXTENSION.test(path)) return;
    const real = this.#files.resolve(path);
    if (real === undefined || this.#seen.has(real)) return;
    this.#seen.add(real);
    yield isSource ? real : undefined;
    if (isSource || this.#files.kindOf(real) !== 'directory') return;
    for (const name of this.#files.list(real))
      if (!NOT_LOADED.test(name)) yield* this.#walk(posix.join(real, name));
  }
}

function nameOf(text: string): string {
  return /^[\w@-]*/.exec(text)?.[0] ?? '';
}
