import { mergeTexts } from '@/common/packs/edits/merge-texts';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import { type Undone, undoValues } from './undo-values';

/** A file before and after the change to undo, and now. Null where it does not exist. */
export interface FileVersions {
  readonly before: string | null;
  readonly after: string | null;
  readonly current: string | null;
}

const SAME_LINES = { conflict: 'the same lines' };

/** Reverts one change of a file, and keeps the later ones. */
export function undoFile(path: string, versions: FileVersions): Undone {
  const { before, after, current } = versions;
  if (current === after || current === before) return { text: before };
  const pack = packOfParameters(path);
  const texts = { before: before ?? '', after: after ?? '', current: current ?? '' };
  // Forms reorder parameters, and create and delete their file as needed.
  const byValue = pack === undefined ? undefined : undoValues(texts, pack);
  return byValue ?? undoLines(path, versions);
}

function undoLines(path: string, { before, after, current }: FileVersions): Undone {
  if (before === null || after === null || current === null) return SAME_LINES;
  const { text, isConflict } = mergeTexts(current, after, before, 'undo');
  if (!isConflict) return { text: current.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text };
  // Changes of adjacent lines cannot be merged as text.
  return (/\.ya?ml$/.test(path) && undoValues({ before, after, current })) || SAME_LINES;
}
