import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
import { DIFF_EDITS_MAX } from './line-difference';

/** Without a final line break; empty for equal texts. */
export function unifiedDiff(path: string, before: string, after: string): string {
  if (before === after) return '';
  const patch = createTwoFilesPatch(path, path, before, after, undefined, undefined, {
    context: 3,
    headerOptions: FILE_HEADERS_ONLY,
    // Comparing with an empty text takes linear time.
    maxEditLength: before === '' || after === '' ? Number.POSITIVE_INFINITY : DIFF_EDITS_MAX,
  });
  return patch?.slice(0, -1) ?? `${unifiedDiff(path, before, '')}\n${unifiedDiff(path, '', after)}`;
}
