import { z } from 'zod';
import { storable } from '@/common/base/text';
import { COMPONENTS_MAX, type ComponentReference, componentReference } from './status-page';

export const NOTE_TEXT_MAX = 4_000;
export const NOTE_STATUSES = ['investigating', 'identified', 'monitoring', 'resolved'] as const;

export const NOTE_STATUS_LABELS: Readonly<Record<NoteUpdate['status'], string>> = {
  investigating: 'Investigating',
  identified: 'Identified',
  monitoring: 'Monitoring',
  resolved: 'Resolved',
};

export const noteId = z.uuid();
const title = z.string().trim().min(1, 'Enter a title.').max(120).transform(storable);
const text = z.string().trim().min(1, 'Enter a message.').max(NOTE_TEXT_MAX).transform(storable);
const impact = z.enum(['none', 'degraded', 'outage']);
const status = z.enum(NOTE_STATUSES);
const components = z.array(componentReference).max(COMPONENTS_MAX);

export const newNote = z.strictObject({
  title,
  text,
  status: status.default('investigating'),
  impact: impact.default('degraded'),
  components: components.default([]),
});

export type NewNote = z.output<typeof newNote>;

/** Omitted fields are unchanged. */
export const noteChange = z.strictObject({
  id: noteId,
  text,
  status,
  title: title.exactOptional(),
  impact: impact.exactOptional(),
  components: components.exactOptional(),
  updateId: noteId.exactOptional().describe('Correct this update instead of adding one.'),
});

export type NoteChange = z.output<typeof noteChange>;

export interface NoteUpdate {
  readonly id: string;
  readonly atMs: number;
  /** Equal to `atMs` unless the update was corrected. */
  readonly editedMs: number;
  readonly status: (typeof NOTE_STATUSES)[number];
  readonly text: string;
}

/** An incident that an operator describes on the status page. It is independent of alerts. */
export interface IncidentNote {
  readonly id: string;
  readonly title: string;
  readonly impact: z.output<typeof impact>;
  readonly components: readonly ComponentReference[];
  /** Newest first. */
  readonly updates: readonly NoteUpdate[];
}

export function isResolved({ updates }: Pick<IncidentNote, 'updates'>): boolean {
  return updates[0]?.status === 'resolved';
}
