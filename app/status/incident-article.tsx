import type { ReactNode } from 'react';
import { Status } from '@/app/_components/ui/status';
import { formatMinute } from '@/common/base/format';
import { isResolved, NOTE_STATUS_LABELS, type NoteUpdate } from '@/common/monitoring/incident-note';
import type { PublicNote } from '@/common/monitoring/public-status';

interface IncidentArticleProps {
  readonly note: PublicNote;
  readonly actions?: ReactNode;
  readonly updateAction?: (update: NoteUpdate) => ReactNode;
}

const LOOKS = {
  resolved: { kind: 'ok', word: 'Resolved' },
  none: { kind: 'pending', word: 'Notice' },
  degraded: { kind: 'warning', word: 'Degraded' },
  outage: { kind: 'critical', word: 'Outage' },
} as const;

export function IncidentArticle({ note, actions, updateAction }: IncidentArticleProps) {
  return (
    <article className="flex flex-col gap-3 border-line p-4 [overflow-wrap:anywhere] not-first:border-t">
      <header className="flex flex-wrap items-center gap-x-3 gap-y-1">
        <div className="mr-auto">
          <h3 className="font-medium">{note.title}</h3>
          {note.labels.length > 0 && (
            <p className="text-small text-ink-3">Affected: {note.labels.join(', ')}</p>
          )}
        </div>
        <Status {...LOOKS[isResolved(note) ? 'resolved' : note.impact]} />
        {actions}
      </header>
      <ol className="flex flex-col gap-3 border-l-2 border-line pl-3">
        {note.updates.map((update) => (
          <li key={update.id}>
            <p className="flex flex-wrap items-center gap-x-2">
              <span className="font-medium">{NOTE_STATUS_LABELS[update.status]}</span>
              <span className="text-small text-ink-3">
                {formatMinute(update.atMs, 'UTC')}
                {update.editedMs > update.atMs && ' (edited)'}
              </span>
              {updateAction?.(update)}
            </p>
            <p className="whitespace-pre-wrap text-ink-2">{update.text}</p>
          </li>
        ))}
      </ol>
    </article>
  );
}
