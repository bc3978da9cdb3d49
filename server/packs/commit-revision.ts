import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  differencesOf,
  type FileDifference,
  GLOBAL_SCOPE,
  levelOfScope,
  type RevisionFile,
  revisionFiles,
  scopeOfZone,
} from '@/common/packs/pack-revision';
import { revisionName } from '@/common/packs/revision-text';
import type { Sql } from '@/server/db/database';
import { listZones } from '@/server/fleet/zones/zone-store';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { revisionSubject } from '@/server/platform/timeline/subjects';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { authorisePackFiles } from './pack-limit';
import {
  addRevision,
  findFormerOrigins,
  findRevision,
  hasNodeAhead,
  lockRevisions,
  nextNumber,
  type StoredRevision,
} from './revision-store';

export interface CommitTools {
  readonly audit: AuditService;
  readonly clock: Clock;
}

export interface NextRevision extends Pick<StoredRevision, 'files' | 'source'> {
  /** Null if this revision itself matches its source. */
  readonly sourced: number | null;
  /** Null has the same meaning for each pack. */
  readonly packSources: readonly { readonly pack: string; readonly sourced: number | null }[];
}

export interface RevisionChange {
  readonly scope: string;
  readonly reason: string;
  /** The name shown in the history. */
  readonly author: string;
  readonly by: Actor | 'server';
  /** The revision that it is derived from. Default: the newest. */
  readonly parent?: number;
  /** Allows a revision with the same files, as when it changes only secrets. */
  readonly mayKeepFiles?: boolean;
  /** Another revision of the same action stands for it in the history and the audit log. */
  readonly isInternal?: boolean;
  /** Builds the next revision's content. */
  next(sql: Sql, before: StoredRevision): Promise<NextRevision>;
  /** Records the shipped versions that the files are based on. */
  mark?(sql: Sql, changed: readonly FileDifference[]): Promise<readonly FileDifference[]>;
  /** Throws if the change is not allowed. */
  check?(
    changed: readonly FileDifference[],
    before: StoredRevision,
    after: readonly RevisionFile[],
  ): void | Promise<void>;
}

/**
 * Adds a revision in the caller's transaction. Every edit of pack files ends here.
 * @returns its number
 * @throws {AppError} INVALID for an empty change or invalid packs; FORBIDDEN for a change
 *   outside the packs that a token is limited to
 */
export async function commitRevision(
  sql: Sql,
  { audit, clock }: CommitTools,
  { scope, reason, author, by, isInternal = false, ...change }: RevisionChange,
): Promise<number> {
  await lockRevisions(sql);
  const before = await revisionOf(sql, scope, change.parent);
  const next = await change.next(sql, before);
  const files = checkedFiles(next.files);
  const changed = differencesOf(before.files, files);
  if (by !== 'server') authorisePackFiles(by, changed);
  await change.check?.(changed, before, files);
  if (changed.length === 0 && !change.mayKeepFiles && !(await hasNodeAhead(sql, scope))) {
    throw new AppError('INVALID', 'No changes to deploy.');
  }
  const number = await nextNumber(sql, scope);
  const made = { author, reason, createdMs: clock.wallMs(), isInternal };
  const marked = (await change.mark?.(sql, changed)) ?? changed;
  const packSources = next.packSources.map(({ pack, sourced }) => ({
    pack,
    sourced: sourced ?? number,
  }));
  const from = { source: next.source, sourced: next.sourced ?? number, packSources };
  await addRevision(sql, { scope, number, files, changed: marked, ...made, ...from });
  if (isInternal) return number;
  await audit.record(sql, {
    by,
    action: 'packs.push',
    target: `packs:${scope}`,
    targetName: scope,
    before: { revision: before.number },
    after: { revision: number, reason, files: changed },
  });
  return number;
}

/** Restores a revision's files with their base versions, so that an undone update is offered again. */
export function restoring(
  scope: string,
  number: number,
): Required<Pick<RevisionChange, 'next' | 'mark'>> {
  return {
    next: (sql) => revisionOf(sql, scope, number),
    async mark(sql, changed) {
      const { files } = await revisionOf(sql, scope, number);
      const paths = new Set(changed.map(({ path }) => path));
      const origins = await findFormerOrigins(
        sql,
        scope,
        files.filter(({ path }) => paths.has(path)),
      );
      return changed.map((file) => {
        const origin = origins.get(file.path);
        return origin === undefined ? file : { ...file, origin };
      });
    },
  };
}

/** @throws {AppError} NOT_FOUND */
export async function revisionOf(
  sql: Sql,
  scope: string,
  number?: number,
): Promise<StoredRevision> {
  const found = await findRevision(sql, scope, number);
  if (found !== undefined) return found;
  throw new AppError('NOT_FOUND', `Revision ${number} of ${scope} not found.`);
}

function checkedFiles(files: readonly RevisionFile[]): readonly RevisionFile[] {
  const { error } = revisionFiles.safeParse(files);
  if (error === undefined) return files;
  throw new AppError('INVALID', `Invalid pack set: ${error.issues[0]?.message}.`);
}

interface Committed {
  readonly scope: string;
  readonly number: number;
  readonly author: string;
  readonly reason: string;
  /** Its rollout may still await an approval or the end of a freeze. */
  readonly isInWaves: boolean;
}

/** Publishes a committed revision to agents and the timeline. */
export async function announceRevision(
  { bus, timeline }: { readonly bus: Bus; readonly timeline: TimelineService },
  { scope, number, author, reason, isInWaves }: Committed,
): Promise<void> {
  bus.publish({ kind: 'packs', scope });
  const text = `${reason} (revision ${number}${scope === GLOBAL_SCOPE ? '' : ` of ${scope}`})`;
  await timeline.record({
    kind: 'configuration-pushed',
    nodeId: null,
    actor: author,
    text,
    subject: revisionSubject(scope, number),
    summary: `${isInWaves ? 'Created a rollout of' : 'Deployed'} ${revisionName(scope, number)}`,
    detail: reason,
  });
}

/** @throws {AppError} NOT_FOUND for the scope of an unknown zone */
export async function checkZone(sql: Sql, scope: string): Promise<void> {
  if (levelOfScope(scope) === 'global') return;
  const zones = await listZones(sql);
  if (zones.some(({ name }) => scopeOfZone(name) === scope)) return;
  const known = zones.map(({ name }) => scopeOfZone(name)).join(', ');
  throw new AppError('NOT_FOUND', `Unknown scope ${scope}; expected global, or one of ${known}.`);
}
