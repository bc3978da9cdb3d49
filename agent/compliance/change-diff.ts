import type { Change } from './change';

const CONTEXT_LINES = 3;

/** A file change as a single-hunk unified diff; empty for other changes. */
export function changeDiff(change: Change): string {
  if (change.is === 'file') return unifiedDiff(change.path, change.was ?? '', change.content);
  if (change.is !== 'remove' || change.was.is !== 'file') return '';
  return unifiedDiff(change.path, change.was.content, '');
}

function unifiedDiff(path: string, was: string, will: string): string {
  const [old, fresh] = [linesOf(was), linesOf(will)];
  const shorter = Math.min(old.length, fresh.length);
  let start = 0;
  while (start < shorter && old[start] === fresh[start]) start += 1;
  let end = 0;
  while (end < shorter - start && old.at(-1 - end) === fresh.at(-1 - end)) end += 1;
  if (start === old.length && start === fresh.length) return '';
  const from = Math.max(0, start - CONTEXT_LINES);
  const gone = old.slice(start, old.length - end);
  const added = fresh.slice(start, fresh.length - end);
  const after = old.slice(old.length - end).slice(0, CONTEXT_LINES);
  const around = start - from + after.length;
  const span = (count: number) => `${count === 0 ? from : from + 1},${count}`;
  return [
    `--- ${path}`,
    `+++ ${path}`,
    `@@ -${span(gone.length + around)} +${span(added.length + around)} @@`,
    ...old.slice(from, start).map((line) => ` ${line}`),
    ...gone.map((line) => `-${line}`),
    ...added.map((line) => `+${line}`),
    ...after.map((line) => ` ${line}`),
  ].join('\n');
}

/** Marks a missing final newline, as `diff` does. */
function linesOf(text: string): string[] {
  if (text === '') return [];
  if (text.endsWith('\n')) return text.slice(0, -1).split('\n');
  return text.split('\n').map((line, at, all) => {
    return at === all.length - 1 ? `${line}\n\\ No newline at end of file` : line;
  });
}
