import { formatDuration } from '@/common/base/duration';
import type { ExplainedOrigin } from '@/common/expression/explain';

/** Where a value came from: `collector memory, 3 s before, pack system, level core`. */
export function originText({ source, ageMs, pack, level }: ExplainedOrigin): string {
  const parts = [
    source,
    ageMs === null ? null : ageWords(ageMs),
    pack === null ? null : `pack ${pack}`,
    level === null ? null : `level ${level}`,
  ];
  return parts.filter((part) => part !== null).join(', ');
}

/** Short form for the summary. The tree shows the details. */
export function originInBrief({ source, pack, level }: ExplainedOrigin): string {
  const parts = [pack === null ? source : `pack ${pack}`, level === null ? null : `level ${level}`];
  return parts.filter((part) => part !== null).join(', ');
}

/** The value's age at evaluation time. */
function ageWords(ageMs: number): string {
  return ageMs < 1_000 ? 'just measured' : `measured ${formatDuration(ageMs)} earlier`;
}
