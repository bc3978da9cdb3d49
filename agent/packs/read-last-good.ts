import { messageOf } from '@/common/base/errors';
import type { LastGoodCache } from './last-good-cache';
import type { PackEntry } from './pack-source';

/** The result of reading a file: its current content, its last valid content or nothing. */
export interface GoodRead<Read> {
  readonly read: Read | undefined;
  /** The errors in the current content. */
  readonly faults: readonly string[];
}

const STILL_IN_FORCE = 'The previous version stays active.';

/**
 * Reads a file, falling back to its last valid content.
 * @param parse returns the result and any errors; may also throw
 */
export function readLastGood<Read>(
  entry: PackEntry,
  memory: LastGoodCache,
  parse: (text: string) => GoodRead<Read>,
): GoodRead<Read> {
  const attempt = (
    textOf: () => string,
  ): GoodRead<Read> & { readonly text?: string | undefined } => {
    try {
      const text = textOf();
      return { ...parse(text), text };
    } catch (error) {
      const message = messageOf(error);
      const isPlaced = message.startsWith(entry.path);
      return { read: undefined, faults: [isPlaced ? message : `${entry.path}:1:1: ${message}.`] };
    }
  };
  const present = attempt(() => entry.text());
  if (present.faults.length === 0 && present.text !== undefined) {
    memory.keep(entry.path, present.text);
    return present;
  }
  const good = memory.good(entry.path);
  if (good === undefined) return present;
  const { read } = attempt(() => good);
  return { read, faults: present.faults.map((fault) => `${fault} ${STILL_IN_FORCE}`) };
}
