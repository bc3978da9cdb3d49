import { createHash } from 'node:crypto';
import type { PackLevel } from '@/common/base/pack';
import type { PackEntry } from './pack-source';

/**
 * Parse results of the previous load. They are the objects of the active packs, so keeping them
 * costs almost no memory.
 */
export class ParseCache {
  readonly #previous: ReadonlyMap<string, unknown>;
  readonly #used = new Map<string, unknown>();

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
    const result = (this.#previous.get(key) as Result | undefined) ?? parse();
    if (result.faults.length === 0) this.#used.set(key, result);
    return result;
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
