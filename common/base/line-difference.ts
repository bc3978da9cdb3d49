/** A line of a diff. */
export interface DifferenceLine {
  readonly is: 'same' | 'added' | 'removed';
  readonly text: string;
}

/** Beyond this many line pairs, the middle is shown as replaced. */
const PAIRS_MAX = 1_000_000;

/** Computes a minimal line diff. */
export function lineDifference(before: string, after: string): DifferenceLine[] {
  return compareLines(linesOf(before), linesOf(after));
}

export function compareLines(old: readonly string[], fresh: readonly string[]): DifferenceLine[] {
  let start = 0;
  while (start < old.length && start < fresh.length && old[start] === fresh[start]) start += 1;
  let end = 0;
  const rest = Math.min(old.length, fresh.length) - start;
  while (end < rest && old.at(-1 - end) === fresh.at(-1 - end)) end += 1;
  return [
    ...as('same', old.slice(0, start)),
    ...middle(old.slice(start, old.length - end), fresh.slice(start, fresh.length - end)),
    ...as('same', old.slice(old.length - end)),
  ];
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function middle(old: readonly string[], fresh: readonly string[]): DifferenceLine[] {
  if (old.length * fresh.length > PAIRS_MAX) return [...as('removed', old), ...as('added', fresh)];
  const common = commonLengths(old, fresh);
  const width = fresh.length + 1;
  const lines: DifferenceLine[] = [];
  let [i, j] = [0, 0];
  while (i < old.length && j < fresh.length) {
    const at = i * width + j;
    if (old[i] === fresh[j]) {
      lines.push(...as('same', old.slice(i, i + 1)));
      i += 1;
      j += 1;
    } else if ((common[at + width] ?? 0) >= (common[at + 1] ?? 0)) {
      lines.push(...as('removed', old.slice(i, i + 1)));
      i += 1;
    } else {
      lines.push(...as('added', fresh.slice(j, j + 1)));
      j += 1;
    }
  }
  return [...lines, ...as('removed', old.slice(i)), ...as('added', fresh.slice(j))];
}

function as(is: DifferenceLine['is'], lines: readonly string[]): DifferenceLine[] {
  return lines.map((text) => ({ is, text }));
}

/** Longest common subsequence lengths for each pair of suffixes, in row-major order. */
function commonLengths(old: readonly string[], fresh: readonly string[]): Uint32Array {
  const width = fresh.length + 1;
  const lengths = new Uint32Array((old.length + 1) * width);
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = fresh.length - 1; j >= 0; j--) {
      const at = i * width + j;
      lengths[at] =
        old[i] === fresh[j]
          ? (lengths[at + width + 1] ?? 0) + 1
          : Math.max(lengths[at + width] ?? 0, lengths[at + 1] ?? 0);
    }
  }
  return lengths;
}
