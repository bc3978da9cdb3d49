import { createHash } from 'node:crypto';
import type { PackLevel } from '@/common/base/pack';
import type { PackEntry } from './pack-source';

interface Entry {
  readonly result: unknown;
  /** The keys of the results that it was built from, such as those of a pack's files. */
  readonly inner: readonly string[];
}

/**
 * Parse results of the previous load. They are the objects of the active packs, so keeping them
 * costs almost no memory.
 */
export class ParseCache {
  readonly #previous: ReadonlyMap<string, Entry>;
  readonly #used = new Map<string, Entry>();
  /** Collects the keys that the parse in progress reuses. */
  #inner: string[] = [];

  /** The previous cache is only read, so a draft cannot displace the active packs. */
  constructor(previous?: ParseCache) {
    this.#previous = previous === undefined ? new Map() : previous.#used;
  }

  /**
   * A result with errors is not kept, because it depends on the last valid content of its files.
   * @param inputs everything that the result depends on
   */
  reuse<Result extends { readonly faults: readonly unknown[] }>(
    inputs: unknown,
    parse: () => Result,
  ): Result {
    const key = createHash('sha256').update(JSON.stringify(inputs)).digest('base64');
    const entry = this.#previous.get(key) ?? this.#parse(parse);
    this.#inner.push(key);
    const result = entry.result as Result;
    if (result.faults.length === 0) this.#used.set(key, entry);
    for (const inner of entry.inner) {
      const kept = this.#previous.get(inner);
      if (kept !== undefined) this.#used.set(inner, kept);
    }
    return result;
  }

  #parse(parse: () => unknown): Entry {
    const outer = this.#inner;
    this.#inner = [];
    try {
      return { result: parse(), inner: this.#inner };
    } finally {
      this.#inner = outer;
    }
  }

  /** A copy that releases the results of the previous load. */
  settled(): ParseCache {
    const copy = new ParseCache();
    for (const [key, result] of this.#used) copy.#used.set(key, result);
    return copy;
  }
}

/** Editable text is compared by content, since a quick edit can preserve size and timestamp. */
export function fileInputs(file: PackEntry, level: PackLevel): unknown {
  const isCompared = level !== 'core' && /\.ya?ml$|templates\//.test(file.name);
  try {
    return [file.path, file.fingerprint, isCompared && file.text()];
  } catch {
    // The parser reports an unreadable file.
    return [file.path];
  }
}
