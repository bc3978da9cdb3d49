import { mergeDiff3 } from 'node-diff3';

const LINE_END = /\r?\n/;
const CONFLICT_MARKER = /^(?:<{7}|>{7}) /;

interface MergedText {
  /** Conflicts use diff3 markers: `<<<<<<<`, `|||||||`, `=======` and `>>>>>>>`. */
  readonly text: string;
  readonly isConflict: boolean;
}

/**
 * Line-based three-way merge.
 * @param base the common ancestor
 * @param otherLabel names the other side in a conflict
 */
export function mergeTexts(
  own: string,
  base: string,
  other: string,
  otherLabel: string,
): MergedText {
  const { conflict, result } = mergeDiff3(own, base, other, {
    excludeFalseConflicts: true,
    stringSeparator: LINE_END,
    label: { a: 'yours', o: 'before', b: otherLabel },
  });
  return { text: result.join('\n'), isConflict: conflict };
}

/** The number of the line on which the first unresolved conflict starts; 0 if there is none. */
export function conflictLine(text: string): number {
  return text.split(LINE_END).findIndex((line) => CONFLICT_MARKER.test(line)) + 1;
}
