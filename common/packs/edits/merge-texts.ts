import { mergeDiff3 } from 'node-diff3';

export interface MergedText {
  /** Conflicts use diff3 markers: `<<<<<<<`, `|||||||`, `=======` and `>>>>>>>`. */
  readonly text: string;
  readonly isConflict: boolean;
}

const LINES = /\r?\n/;

/**
 * Line-based three-way merge.
 * @param base the common ancestor
 */
export function mergeTexts(own: string, base: string, shipped: string): MergedText {
  const { conflict, result } = mergeDiff3(own, base, shipped, {
    excludeFalseConflicts: true,
    stringSeparator: LINES,
    label: { a: 'yours', o: 'before', b: 'shipped' },
  });
  return { text: result.join('\n'), isConflict: conflict };
}
