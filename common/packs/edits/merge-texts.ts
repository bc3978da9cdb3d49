import { mergeDiff3 } from 'node-diff3';

export interface MergedText {
  /** With `<<<<<<<`, `|||||||`, `=======` and `>>>>>>>` around what both changed, and what it was. */
  readonly text: string;
  readonly isConflict: boolean;
}

const LINES = /\r?\n/;

/**
 * What both sides made of a text, line by line.
 * @param base the text that both began with
 */
export function mergeTexts(own: string, base: string, shipped: string): MergedText {
  const { conflict, result } = mergeDiff3(own, base, shipped, {
    excludeFalseConflicts: true,
    stringSeparator: LINES,
    label: { a: 'yours', o: 'before', b: 'shipped' },
  });
  return { text: result.join('\n'), isConflict: conflict };
}
