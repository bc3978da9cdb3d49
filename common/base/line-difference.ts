import { diffArrays } from 'diff';

/** A line of a diff. */
export interface DifferenceLine {
  readonly is: 'same' | 'added' | 'removed';
  readonly text: string;
}

/** Comparing takes quadratic time, so with more changed lines the whole text counts as replaced. */
export const DIFF_EDITS_MAX = 1_000;

/** Computes a minimal line diff. */
export function lineDifference(before: string, after: string): DifferenceLine[] {
  return compareLines(linesOf(before), linesOf(after)).flatMap(({ is, lines }) =>
    lines.map((text) => ({ is, text })),
  );
}

/** Runs of unchanged, removed and added lines. */
export function compareLines(
  before: string[],
  after: string[],
): { is: DifferenceLine['is']; lines: string[] }[] {
  const runs = diffArrays(before, after, { maxEditLength: DIFF_EDITS_MAX });
  if (runs === undefined)
    return [
      { is: 'removed', lines: before },
      { is: 'added', lines: after },
    ];
  return runs.map(({ added, removed, value }) => ({
    is: added ? 'added' : removed ? 'removed' : 'same',
    lines: value,
  }));
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}
