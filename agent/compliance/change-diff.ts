import { compareLines, type DifferenceLine } from '@/common/base/line-difference';
import type { Change } from './change';

const CONTEXT_LINES = 3;
const MARKS = { same: ' ', added: '+', removed: '-' } as const;

/** A file change as a unified diff; empty for other changes. */
export function changeDiff(change: Change): string {
  if (change.is === 'file') return unifiedDiff(change.path, change.was ?? '', change.content);
  if (change.is !== 'remove' || change.was.is !== 'file') return '';
  return unifiedDiff(change.path, change.was.content, '');
}

function unifiedDiff(path: string, was: string, will: string): string {
  const lines = compareLines(linesOf(was), linesOf(will));
  const hunks = hunksOf(lines).flatMap(({ start, end }) => {
    const [before, hunk] = [lines.slice(0, start), lines.slice(start, end)];
    const span = (other: DifferenceLine['is']): string => {
      const [skipped = 0, count] = [before, hunk].map(
        (part) => part.filter(({ is }) => is !== other).length,
      );
      return `${count === 0 ? skipped : skipped + 1},${count}`;
    };
    return [
      `@@ -${span('added')} +${span('removed')} @@`,
      ...hunk.map(({ is, text }) => MARKS[is] + text),
    ];
  });
  return hunks.length === 0 ? '' : [`--- ${path}`, `+++ ${path}`, ...hunks].join('\n');
}

/** The changed ranges with their context. Ranges that touch are merged. */
function hunksOf(lines: readonly DifferenceLine[]): { start: number; end: number }[] {
  const hunks: { start: number; end: number }[] = [];
  for (const [at, { is }] of lines.entries()) {
    if (is === 'same') continue;
    const [start, end] = [Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1];
    const last = hunks.at(-1);
    if (last !== undefined && start <= last.end) last.end = end;
    else hunks.push({ start, end });
  }
  return hunks;
}

/** Marks a missing final newline, as `diff` does. */
function linesOf(text: string): string[] {
  if (text === '') return [];
  if (text.endsWith('\n')) return text.slice(0, -1).split('\n');
  return text.split('\n').map((line, at, all) => {
    return at === all.length - 1 ? `${line}\n\\ No newline at end of file` : line;
  });
}
