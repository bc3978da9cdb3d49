import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import { type HostChange, RECORDING_DELAY_MS } from '@/common/fleet/host-difference';
import type { Sql } from '@/server/db/database';
import type { NewEntry } from '@/server/platform/timeline/timeline-store';
import { changesOfHost } from './host-changes';
import type { NewSnapshot } from './snapshot-store';

const LISTED_MAX = 20;

const WORDS = {
  packages: { kind: 'package-changed', noun: 'package', added: 'installed', removed: 'removed' },
  files: { kind: 'file-changed', noun: 'file', added: 'created', removed: 'deleted' },
} as const;

type ListedPart = keyof typeof WORDS;

/** One timeline event for the packages, and one for the files, that changed in stored snapshots. */
export async function hostEvents(sql: Sql, stored: readonly NewSnapshot[]): Promise<NewEntry[]> {
  const updates = stored.filter(({ part, before }) => part in WORDS && before !== undefined);
  const events: NewEntry[] = [];
  for (const [nodeId, snapshots] of grouped(updates, (snapshot) => snapshot.nodeId)) {
    const toMs = Math.max(...snapshots.map(({ atMs }) => atMs));
    // The period must include an agent upgrade, which changes the files that are reported.
    const recent = await changesOfHost(sql, nodeId, { fromMs: toMs - RECORDING_DELAY_MS, toMs });
    for (const { part, atMs } of snapshots) {
      const changes = recent.filter((change) => change.part === part && change.atMs === atMs);
      if (changes.length > 0)
        events.push({ nodeId, atMs, actor: 'agent', ...wordsOf(part as ListedPart, changes) });
    }
  }
  return events;
}

function wordsOf(
  part: ListedPart,
  changes: readonly HostChange[],
): Pick<NewEntry, 'kind' | 'text' | 'summary' | 'detail'> {
  const { kind, noun } = WORDS[part];
  const sorted = changes.toSorted((one, other) => (one.key < other.key ? -1 : 1));
  const texts = sorted.slice(0, LISTED_MAX).map((change) => changeText(part, change));
  if (changes.length === 1)
    return { kind, text: `${noun} ${texts[0]}`, summary: `The ${noun} ${texts[0]}` };
  const more = changes.length - texts.length;
  const summary = `${formatPlural(changes.length, noun)} changed`;
  const detail = `${texts.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  return { kind, text: `${summary}: ${detail}`, summary, detail };
}

/** A file is known only by its hash. */
function changeText(part: ListedPart, { key, from, to }: HostChange): string {
  const { added, removed } = WORDS[part];
  if (to === null) return `${key} was ${removed}`;
  if (part === 'files') return from === null ? `${key} was ${added}` : `${key} changed`;
  return from === null ? `${key} ${to} was ${added}` : `${key} changed from ${from} to ${to}`;
}
