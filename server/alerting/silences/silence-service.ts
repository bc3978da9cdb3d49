import { randomUUID } from 'node:crypto';
import { readCalendar, type SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import type { FormerDuration, SilenceEdit } from '@/common/alerting/silence';
import type { SilencePreview, SilenceRow } from '@/common/alerting/silence-view';
import type { Clock } from '@/common/base/clock';
import { ALREADY_EXISTS, AppError } from '@/common/base/errors';
import type { Sql, Transactional } from '@/server/db/database';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import type { Actor } from '@/server/platform/actor';
import type { AuditAuthor } from '@/server/platform/audit/audit-change';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { ProblemSource } from '@/server/platform/problem-source';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { previewOf, silenceRows, withItemWarnings } from './silence-preview';
import {
  addSilence,
  countSilences,
  findPastSilences,
  findSilences,
  lockSilence,
  type StoredSilence,
  saveSilence,
} from './silence-store';

export interface SilenceServiceDeps {
  readonly database: Transactional;
  readonly entries: TimelineStore;
  readonly audit: AuditService;
  readonly bus: Pick<Bus, 'publish'>;
  readonly clock: Clock;
}

/** A node as the actor. It may silence only itself. */
export interface SilentNode {
  readonly nodeId: string;
  readonly name: string;
  /** The forwarding node, if any. */
  readonly saidBy?: string;
}

type SilenceAuthor = Actor | SilentNode | 'server';

/**
 * A whole fleet may silence itself during an upgrade. Every problem is matched against every
 * silence.
 */
const SILENCES_MAX = 10_000;
/** Availability looks back 90 days. */
const FORMER_MAX = 100;
const YEAR_MS = 366 * 86_400_000;

export type SilenceService = ReturnType<typeof createSilenceService>;

/** @param sources whose subjects a preview counts */
export function createSilenceService(
  deps: SilenceServiceDeps,
  sources: readonly ProblemSource[] = [],
) {
  const { database, clock } = deps;
  return {
    /** Active and scheduled silences. `all` adds those of the last year. */
    async list(all: boolean): Promise<readonly SilenceRow[]> {
      const nowMs = clock.wallMs();
      const found = await (all
        ? findPastSilences(database, nowMs - YEAR_MS)
        : findSilences(database, nowMs));
      const rows = await withItemWarnings(database, await silenceRows(database, found, nowMs));
      return all ? rows : rows.filter(({ state }) => state !== 'over').sort(soonestFirst);
    },

    /** @throws {AppError} INVALID for an invalid recurrence or group expression */
    async preview(edit: SilenceEdit): Promise<SilencePreview> {
      return previewOf(database, edit, clock.wallMs(), { sources });
    },

    ...silenceChanges(deps),
  };
}

function soonestFirst({ window: one }: SilenceRow, { window: other }: SilenceRow): number {
  return (one?.endMs ?? 0) - (other?.endMs ?? 0);
}

/** Writes a change together with its audit entry. */
function silenceWriter({ database, entries, audit, bus, clock }: SilenceServiceDeps) {
  return async (
    by: SilenceAuthor,
    verb: 'create' | 'extend' | 'end',
    change: (sql: Sql) => Promise<StoredSilence>,
  ): Promise<string> => {
    const { author, name, nodeId } = authorOf(by);
    const { silence, added } = await database.transaction(async (sql) => {
      const silence = await change(sql);
      const { createdById: _, formerly: __, ...after } = silence;
      const target = { target: `silence:${silence.id}`, targetName: silence.reason };
      await audit.record(sql, { by: author, action: `silence.${verb}`, ...target, after });
      const kind = verb === 'end' ? 'silence-ended' : 'silence-started';
      const text = textOf(verb, silence, clock.wallMs());
      const entry = { atMs: clock.wallMs(), kind, nodeId, actor: name, text } as const;
      return { silence, added: await entries.add(sql, [entry]) };
    });
    for (const entry of added) bus.publish({ kind: 'timeline', entry });
    bus.publish({ kind: 'alerts', what: 'settings', id: silence.id });
    // Node rows show maintenance status. Nodes not matched by ID refresh on their next report.
    for (const node of silence.matcher.nodeIds) bus.publish({ kind: 'node', nodeId: node });
    return silence.id;
  };
}

function tooMany(): AppError {
  const text = `Limit of ${SILENCES_MAX} silences reached. Expire some, or silence a whole group.`;
  return new AppError('CONFLICT', text);
}

function silenceChanges(deps: SilenceServiceDeps) {
  const { database, clock } = deps;
  const changed = silenceWriter(deps);
  return {
    /**
     * @throws {AppError} INVALID if it could never suppress anything; CONFLICT for a duplicate ID
     */
    async create(
      given: SilenceEdit,
      by: SilenceAuthor,
      newId: string = randomUUID(),
      formerly: readonly FormerDuration[] = [],
    ): Promise<{ readonly id: string; readonly warnings: readonly string[] }> {
      const nowMs = clock.wallMs();
      const fleet = new FleetNames(database);
      const edit = { ...given, matcher: await fleet.resolve(given.matcher) };
      const { windows, warnings } = await previewOf(database, edit, nowMs, { fleet });
      const { nodeIds } = edit.matcher;
      const unknown = await fleet.unmatched({ nodeIds });
      if (unknown.length > 0 && unknown.length === nodeIds.length)
        throw new AppError('INVALID', unknown.slice(0, 5).join(' '));
      if (windows.length === 0) throw new AppError('INVALID', 'The silence ends in the past.');
      const { name, nodeId } = authorOf(by);
      const silence: StoredSilence = {
        ...edit,
        id: newId,
        createdBy: name,
        createdById: nodeId === null ? '' : `node:${nodeId}`,
        createdMs: nowMs,
        endedMs: null,
        formerly,
      };
      const id = await changed(by, 'create', async (sql) => {
        if ((await countSilences(sql, nowMs)) >= SILENCES_MAX) throw tooMany();
        if (await addSilence(sql, silence, overMs(silence))) return silence;
        throw new AppError('CONFLICT', `Silence ${newId} already exists.`, {
          reasonCode: ALREADY_EXISTS,
        });
      });
      return { id, warnings };
    },

    /** @throws {AppError} NOT_FOUND; INVALID for an end time in the past */
    async extend(id: string, untilMs: number, by: SilenceAuthor): Promise<void> {
      const nowMs = clock.wallMs();
      await changed(by, 'extend', async (sql) => {
        const silence = await found(sql, id, by);
        const window = readCalendar(silence).next(nowMs);
        // Adjacent occurrences form one window. Each is extended by the same amount as the last.
        const durationMs = window === null ? 0 : silence.durationMs + untilMs - window.endMs;
        if (untilMs <= nowMs || durationMs < 60_000 || durationMs > YEAR_MS) {
          throw new AppError('INVALID', 'The end time must be in the future and within a year.');
        }
        const extended = { ...silence, durationMs, formerly: formerlyOf(silence, window) };
        await saveSilence(sql, extended, overMs(extended));
        return extended;
      });
    },

    /** @throws {AppError} NOT_FOUND for an expired silence */
    async end(id: string, by: SilenceAuthor): Promise<void> {
      await changed(by, 'end', async (sql) => {
        const ended = { ...(await found(sql, id, by)), endedMs: clock.wallMs() };
        await saveSilence(sql, ended, overMs(ended));
        return ended;
      });
    },
  };
}

/** A node can access only its own silences. */
async function found(sql: Sql, id: string, by: SilenceAuthor): Promise<StoredSilence> {
  const silence = await lockSilence(sql, id);
  const isTheirs =
    by === 'server' || !('nodeId' in by) || silence?.createdById === `node:${by.nodeId}`;
  if (silence !== undefined && silence.endedMs === null && isTheirs) return silence;
  throw new AppError('NOT_FOUND', `Active or scheduled silence ${id} not found.`);
}

/** Past windows keep their duration, because availability is computed from them. */
function formerlyOf(silence: StoredSilence, window: SilenceSpan | null) {
  const { formerly, durationMs, recurrence } = silence;
  const untilMs = window?.startMs ?? 0;
  // Extending the same window again does not affect earlier ones.
  if (recurrence === null || untilMs <= (formerly.at(-1)?.untilMs ?? 0)) return formerly;
  return [...formerly, { untilMs, durationMs }].slice(-FORMER_MAX);
}

function overMs({ recurrence, startsMs, durationMs }: StoredSilence): number | null {
  return recurrence === null ? startsMs + durationMs : null;
}

function textOf(
  verb: 'create' | 'extend' | 'end',
  { kind, reason, startsMs }: StoredSilence,
  nowMs: number,
): string {
  // The client's clock may be slightly ahead.
  const create = startsMs > nowMs + 60_000 ? 'scheduled' : 'began';
  const what = kind === 'maintenance' ? 'maintenance' : 'a silence';
  const words = { create, extend: 'changed the end of', end: 'ended' } as const;
  return `${words[verb]} ${what}: ${reason}`;
}

function authorOf(by: SilenceAuthor): {
  readonly author: AuditAuthor;
  readonly name: string;
  readonly nodeId: string | null;
} {
  if (by === 'server') return { author: by, name: by, nodeId: null };
  if (!('nodeId' in by)) return { author: by, name: by.user.name, nodeId: null };
  return { author: `agent:${by.saidBy ?? by.nodeId}`, name: by.name, nodeId: by.nodeId };
}
