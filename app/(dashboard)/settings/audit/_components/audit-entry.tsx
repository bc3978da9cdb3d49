'use client';
import { useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import type { AuditRow } from '@/common/admin/audit';
import { auditPhrase, auditTargetText } from '@/common/admin/audit-text';
import type { AuditChange } from './audit-filter';
import { type Change, changesOf, fieldLabel } from './prepare-changes';

interface AuditEntryProps {
  readonly entry: AuditRow;
  readonly onFilter: (change: AuditChange) => void;
}

/** An audit entry. Clicking the actor, action or target filters by it. */
export function AuditEntry({ entry, onFilter }: AuditEntryProps) {
  const [isOpen, setOpen] = useState(false);
  const changes = changesOf(entry.before, entry.after);
  const target = auditTargetText(entry);
  return (
    <li className="grid gap-x-4 gap-y-1 px-4 py-2.5 sm:grid-cols-[7.5rem_minmax(0,1fr)]">
      <p className="text-small leading-5 text-ink-3">
        <RelativeTime atMs={entry.atMs} />
        <span className="ml-2 sm:ml-0 sm:block">#{entry.seq}</span>
      </p>
      <div className="min-w-0">
        <p className="[overflow-wrap:anywhere]">
          <Part onPress={() => onFilter({ actor: entry.actorId })} hint="Filter by this actor">
            <span className="font-medium">{entry.actorName || entry.actorId}</span>
          </Part>{' '}
          <Part onPress={() => onFilter({ action: entry.action })} hint="Filter by this action">
            <span className="text-ink-2">{auditPhrase(entry.action)}</span>
          </Part>{' '}
          {target !== '' && (
            <Part onPress={() => onFilter({ target: entry.target })} hint="Filter by this target">
              {target}
            </Part>
          )}
        </p>
        <p className="mt-0.5 flex flex-wrap items-center gap-x-2 gap-y-1 text-small text-ink-3">
          <Badge title="Source">{entry.door}</Badge>
          <button
            type="button"
            aria-expanded={isOpen}
            className="touch-target rounded-sm text-accent hover:underline"
            onClick={() => setOpen(!isOpen)}
          >
            Details
          </button>
          {isOpen && (
            <span className="font-mono">
              {[entry.action, entry.target, entry.address].join(' ')}
            </span>
          )}
        </p>
        {isOpen && changes.length > 0 && <AuditDiff changes={changes} />}
      </div>
    </li>
  );
}

interface PartProps {
  readonly onPress: () => void;
  readonly hint: string;
  readonly children: React.ReactNode;
}

function Part({ onPress, hint, children }: PartProps) {
  return (
    <button
      type="button"
      title={hint}
      onClick={onPress}
      className="touch-target max-w-full rounded-sm text-left [overflow-wrap:anywhere] hover:underline"
    >
      {children}
    </button>
  );
}

/** Old and new values, marked with text as well as colour. */
function AuditDiff({ changes }: { changes: readonly Change[] }) {
  return (
    <dl className="mt-1.5 grid gap-x-4 gap-y-1 rounded-md bg-canvas px-3 py-2 sm:grid-cols-[auto_minmax(0,1fr)]">
      {changes.map(({ path, before, after }) => (
        <div key={path} className="contents">
          <dt className="text-small leading-5 text-ink-3">{fieldLabel(path)}</dt>
          <dd className="font-mono [overflow-wrap:anywhere]">
            {before !== undefined && (
              <del className="rounded-sm bg-critical-tint px-1 text-critical decoration-1">
                <span className="sr-only">was </span>
                {before}
              </del>
            )}
            {before !== undefined && after !== undefined && (
              <span aria-hidden className="mx-1.5 text-ink-3">
                →
              </span>
            )}
            {after !== undefined && (
              <ins className="rounded-sm bg-ok-tint px-1 text-ok no-underline">
                <span className="sr-only"> is now </span>
                {after}
              </ins>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}
