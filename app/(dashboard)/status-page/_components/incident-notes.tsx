'use client';

import { useMutation } from '@tanstack/react-query';
import { Megaphone, Pencil, Trash2 } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { IncidentArticle } from '@/app/status/incident-article';
import type { IncidentNote, NoteUpdate } from '@/common/monitoring/incident-note';
import { componentKey, type StatusComponent } from '@/common/monitoring/status-page';
import { IncidentDialog } from './incident-dialog';

interface IncidentNotesProps {
  readonly notes: readonly IncidentNote[];
  readonly components: readonly StatusComponent[];
}

export function IncidentNotes({ notes, components }: IncidentNotesProps) {
  const mayEdit = useMayEdit();
  const [editing, setEditing] = useState<{ note: IncidentNote; update?: NoteUpdate }>();
  const [deleting, setDeleting] = useState<IncidentNote>();
  const labelsOf = (note: IncidentNote): string[] =>
    components
      .filter((one) => note.components.map(componentKey).includes(componentKey(one)))
      .map(({ label }) => label);
  return (
    <Card flush title="Incidents">
      {notes.length === 0 && (
        <EmptyState icon={Megaphone} title="No incidents posted">
          Outages and planned maintenance appear automatically. Post an incident to explain what is
          happening.
        </EmptyState>
      )}
      {notes.map((note) => (
        <IncidentArticle
          key={note.id}
          note={{ ...note, labels: labelsOf(note) }}
          actions={
            mayEdit && (
              <div className="flex items-center gap-1">
                <Button onClick={() => setEditing({ note })}>Post update</Button>
                <IconButton
                  icon={Trash2}
                  label={`Delete ${note.title}`}
                  onClick={() => setDeleting(note)}
                />
              </div>
            )
          }
          updateAction={(update) =>
            mayEdit && (
              <IconButton
                icon={Pencil}
                label="Edit update"
                onClick={() => setEditing({ note, update })}
              />
            )
          }
        />
      ))}
      {editing && (
        <IncidentDialog
          {...editing}
          components={components}
          onClose={() => setEditing(undefined)}
        />
      )}
      {deleting && <DeleteDialog note={deleting} onClose={() => setDeleting(undefined)} />}
    </Card>
  );
}

function DeleteDialog({ note, onClose }: { note: IncidentNote; onClose: () => void }) {
  const router = useRouter();
  const remove = useMutation(
    useTRPC().statusPage.removeIncident.mutationOptions({
      onSuccess() {
        onClose();
        router.refresh();
      },
    }),
  );
  return (
    <ConfirmDialog
      title={`Delete ${note.title}`}
      does="Delete"
      busy={remove.isPending}
      error={remove.error?.message}
      onConfirm={() => remove.mutate({ id: note.id })}
      onClose={onClose}
    >
      The incident and its updates are removed from the status page and the feed. This cannot be
      undone. To end it instead, post an update with the status Resolved.
    </ConfirmDialog>
  );
}
