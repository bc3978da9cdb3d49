'use client';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { useMayEdit } from '@/app/_lib/role';
import type { HistoryEntry, HistoryIncident, HistoryRevision } from '@/common/admin/history-entry';
import { formatPlural, formatSeconds } from '@/common/base/format';
import { clipped } from '@/common/base/text';
import { eventAuthor } from '@/common/fleet/event-author';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { revisionTitle } from '@/common/packs/revision-text';
import { EventIcon } from '../../_components/event-icon';
import { EventText } from '../../_components/event-text';
import { SEVERITY_STATUS } from '../../alerts/_components/severity-status';
import { RevisionDialog } from '../../deployments/_components/revision-dialog';
import { UndoDialog } from './undo-dialog';

/** Longer sentences are shown whole once the entry is unfolded. */
const FOLDED_LENGTH = 110;
const ACTION = 'touch-target rounded-sm text-accent hover:underline';

/** An alert, a deployment or an event. It unfolds to all of its events. */
export function HistoryRow({ entry }: { readonly entry: HistoryEntry }): ReactElement | null {
  const { events, incident, revision } = entry;
  const [isOpen, setOpen] = useState(false);
  const [newest] = events;
  if (newest === undefined) return null;
  const author = revision?.author ?? (incident === null && eventAuthor(newest));
  const hasMore = events.length > 1 || newest.sentence.length > FOLDED_LENGTH;
  const more = events.length > 1 ? formatPlural(events.length, 'event') : 'More';
  return (
    <li className="flex items-start gap-2.5 px-4 py-2">
      <EventIcon kind={incident ? 'incident-opened' : newest.kind} />
      <div className="min-w-0 flex-1 [overflow-wrap:anywhere]">
        <Headline entry={entry} newest={newest} />
        <div className="flex flex-wrap items-center gap-x-3 text-small text-ink-3">
          {incident && <IncidentFacts incident={incident} />}
          {revision && <span>{revisionTitle(revision.scope, revision.number)}</span>}
          {author && <span>by {author}</span>}
          {hasMore && (
            <button
              type="button"
              aria-expanded={isOpen}
              className={ACTION}
              onClick={() => setOpen(!isOpen)}
            >
              {more}
            </button>
          )}
          {revision && <RevisionActions revision={revision} />}
        </div>
        {isOpen && (
          <ol className="mt-2 flex flex-col gap-1.5 border-l border-line pl-3 text-ink-2">
            {events.map((event) => (
              <li key={event.id}>
                <EventText event={event} />{' '}
                <span className="text-small text-ink-3">
                  {eventAuthor(event) && `by ${event.actor}, `}
                  <RelativeTime atMs={event.atMs} />
                </span>
              </li>
            ))}
          </ol>
        )}
      </div>
      <RelativeTime atMs={newest.atMs} short className="shrink-0 text-small leading-5 text-ink-3" />
    </li>
  );
}

function Headline({ entry, newest }: { entry: HistoryEntry; newest: TimelineEntry }): ReactElement {
  const { events, incident, revision } = entry;
  if (incident !== null)
    return (
      <Link
        href={`/alerts/${incident.id}`}
        prefetch={false}
        className="font-medium hover:underline"
      >
        {clipped(incident.title, FOLDED_LENGTH)}
      </Link>
    );
  return (
    <>
      {revision && <p className="font-medium">{clipped(revision.reason, FOLDED_LENGTH)}</p>}
      {(revision === null || events.length > 1) && (
        <p>
          <EventText event={newest} lengthMax={FOLDED_LENGTH} />
        </p>
      )}
    </>
  );
}

function IncidentFacts({ incident }: { readonly incident: HistoryIncident }): ReactElement {
  const { worst, openedMs, closedMs, isGone, isNotified } = incident;
  const end = isGone ? 'closed without a recovery' : 'resolved';
  return (
    <>
      <Status {...SEVERITY_STATUS[worst]} />
      <span>
        {closedMs === null
          ? 'open'
          : `${end} after ${formatSeconds((closedMs - openedMs) / 1_000)}`}
        {closedMs !== null && !isNotified && ', nobody notified'}
      </span>
    </>
  );
}

function RevisionActions({
  revision,
}: {
  readonly revision: HistoryRevision;
}): ReactElement | null {
  const { scope, number, former } = revision;
  const [shown, show] = useState<'changes' | 'undo'>();
  const close = (): void => show(undefined);
  if (!useMayEdit()) return null;
  return (
    <>
      <button type="button" className={ACTION} onClick={() => show('changes')}>
        Changes
      </button>
      <button type="button" className={ACTION} onClick={() => show('undo')}>
        Undo this change
      </button>
      {shown === 'changes' && (
        <RevisionDialog scope={scope} from={former} to={number} onClose={close} />
      )}
      {shown === 'undo' && <UndoDialog revision={revision} onClose={close} />}
    </>
  );
}
