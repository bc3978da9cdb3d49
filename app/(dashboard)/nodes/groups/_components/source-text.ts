import { formatCount } from '@/common/base/format';
import type { GroupSource } from '@/common/monitoring/detection';
import { GROUP_SOURCES } from '@/common/monitoring/detection';
import type { SourceCounts } from '@/common/monitoring/group-view';

/** Label and help text per membership source. */
export const SOURCE_LABELS: Readonly<Record<GroupSource, { word: string; help: string }>> = {
  given: { word: 'assigned', help: 'Assigned in the dashboard or by a join token.' },
  configured: { word: 'configured', help: 'Set in the agent configuration.' },
  detected: { word: 'detected', help: 'Assigned by a matching detector.' },
  hosting: {
    word: 'hosting',
    help: 'Supplied by the hosting provider, for example from cloud tags.',
  },
};

/** Counts by membership source, most common first. */
export function sourcesText(counts: SourceCounts): string {
  return GROUP_SOURCES.filter((source) => counts[source] > 0)
    .sort((one, other) => counts[other] - counts[one])
    .map((source) => `${formatCount(counts[source])} ${SOURCE_LABELS[source].word}`)
    .join(', ');
}
