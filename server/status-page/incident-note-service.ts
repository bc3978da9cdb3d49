import { randomUUID } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  type IncidentNote,
  isResolved,
  type NewNote,
  type NoteChange,
  type NoteUpdate,
} from '@/common/monitoring/incident-note';
import { componentKey } from '@/common/monitoring/status-page';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { deleteNote, findNotes, lockNote, saveNote } from './incident-note-store';
import { readStatusPage } from './status-page-store';

export interface IncidentNoteServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly audit: AuditService;
}

export interface IncidentNoteService {
  list(): Promise<readonly IncidentNote[]>;
  create(note: NewNote, by: Actor): Promise<{ readonly id: string }>;
  update(change: NoteChange, by: Actor): Promise<void>;
  remove(id: string, by: Actor): Promise<void>;
}

const OPEN_MAX = 50;
const UPDATES_MAX = 200;

export function createIncidentNoteService(
  { database, clock, audit }: IncidentNoteServiceDeps,
  onChange: () => void,
): IncidentNoteService {
  async function write(work: (sql: Sql, nowMs: number) => Promise<void>): Promise<void> {
    await database.transaction((sql) => work(sql, Math.round(clock.wallMs())));
    onChange();
  }

  return {
    list: () => findNotes(database, 0),

    async create(given, by) {
      const id = randomUUID();
      await write(async (sql, nowMs) => {
        const open = (await findNotes(sql, nowMs)).filter((note) => !isResolved(note));
        if (open.length >= OPEN_MAX) {
          throw new AppError(
            'CONFLICT',
            `Limit of ${OPEN_MAX} open incidents reached. Resolve one first.`,
          );
        }
        const { text, status, ...fields } = given;
        const note = { id, ...fields, updates: withUpdate([], { id, text, status }, nowMs) };
        await checkComponents(sql, note);
        await saveNote(sql, note, nowMs);
        await audit.record(sql, {
          by,
          action: 'incident-note.create',
          ...targetOf(note),
          after: given,
        });
      });
      return { id };
    },

    update: (change, by) =>
      write(async (sql, nowMs) => {
        const before = await existingNote(sql, change.id);
        const { title, impact, components } = { ...before, ...change };
        const note = {
          id: change.id,
          title,
          impact,
          components,
          updates: withUpdate(before.updates, change, nowMs),
        };
        await checkComponents(sql, note, before);
        await saveNote(sql, note, nowMs);
        await audit.record(sql, {
          by,
          action: 'incident-note.update',
          ...targetOf(note),
          after: change,
        });
      }),

    remove: (id, by) =>
      write(async (sql) => {
        const note = await existingNote(sql, id);
        await deleteNote(sql, id);
        await audit.record(sql, { by, action: 'incident-note.remove', ...targetOf(note) });
      }),
  };
}

function withUpdate(
  updates: readonly NoteUpdate[],
  { updateId, text, status }: NoteChange,
  nowMs: number,
): readonly NoteUpdate[] {
  const content = { text, status, editedMs: nowMs };
  if (updateId === undefined) {
    if (updates.length < UPDATES_MAX)
      return [{ id: randomUUID(), atMs: nowMs, ...content }, ...updates];
    throw new AppError(
      'CONFLICT',
      `Limit of ${UPDATES_MAX} updates reached. Edit the latest one instead.`,
    );
  }
  if (!updates.some(({ id }) => id === updateId))
    throw new AppError('NOT_FOUND', `Update ${updateId} not found.`);
  return updates.map((update) => (update.id === updateId ? { ...update, ...content } : update));
}

/** A note may keep a service that has since been removed from the page. */
async function checkComponents(sql: Sql, note: IncidentNote, before?: IncidentNote): Promise<void> {
  const { components } = await readStatusPage(sql);
  const known = new Set([...components, ...(before?.components ?? [])].map(componentKey));
  const unknown = note.components.map(componentKey).find((key) => !known.has(key));
  if (unknown !== undefined)
    throw new AppError('INVALID', `The ${unknown} is not on the status page. Add it first.`);
}

async function existingNote(sql: Sql, id: string): Promise<IncidentNote> {
  const note = await lockNote(sql, id);
  if (note === undefined) throw new AppError('NOT_FOUND', `Incident ${id} not found.`);
  return note;
}

function targetOf({ id, title }: IncidentNote): { target: string; targetName: string } {
  return { target: `incident-note:${id}`, targetName: title };
}
