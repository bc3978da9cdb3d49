import { printableText } from '@/agent/platform/lossless-text';
import { unifiedDiff } from '@/common/base/unified-diff';
import type { Change } from './change';

/** A file change, or the names in a removed directory, as a unified diff; empty for other changes. */
export function changeDiff(change: Change): string {
  if (change.is === 'file')
    return printableText(unifiedDiff(change.path, change.was ?? '', change.content));
  if (change.is === 'remove-tree')
    return unifiedDiff(`${change.path}/`, change.entries.map((name) => `${name}\n`).join(''), '');
  if (change.is !== 'remove' || change.was.is !== 'file') return '';
  return printableText(unifiedDiff(change.path, change.was.content, ''));
}
