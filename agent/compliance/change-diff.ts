import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
import { DIFF_EDITS_MAX } from '@/common/base/line-difference';
import type { Change } from './change';

/** A file change as a unified diff; empty for other changes. */
export function changeDiff(change: Change): string {
  if (change.is === 'file') return unifiedDiff(change.path, change.was ?? '', change.content);
  if (change.is !== 'remove' || change.was.is !== 'file') return '';
  return unifiedDiff(change.path, change.was.content, '');
}

function unifiedDiff(path: string, before: string, after: string): string {
  if (before === after) return '';
  const patch = createTwoFilesPatch(path, path, before, after, undefined, undefined, {
    context: 3,
    headerOptions: FILE_HEADERS_ONLY,
    // Comparing with an empty text takes linear time.
    maxEditLength: before === '' || after === '' ? Number.POSITIVE_INFINITY : DIFF_EDITS_MAX,
  });
  return patch?.slice(0, -1) ?? `${unifiedDiff(path, before, '')}\n${unifiedDiff(path, '', after)}`;
}
