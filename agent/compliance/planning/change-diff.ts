import { unifiedDiff } from '@/common/base/unified-diff';
import type { Change } from './change';

/** A file change as a unified diff; empty for other changes. */
export function changeDiff(change: Change): string {
  if (change.is === 'file') return unifiedDiff(change.path, change.was ?? '', change.content);
  if (change.is !== 'remove' || change.was.is !== 'file') return '';
  return unifiedDiff(change.path, change.was.content, '');
}
