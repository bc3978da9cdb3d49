import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { readExplanationParts } from '@/common/monitoring/reported-explanation';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { FleetPreview } from '@/common/packs/pack-preview';
import { type PackDataSnapshot, packDataSnapshot } from '@/common/packs/pack-recording';
import {
  differencesOf,
  type FileDifference,
  type PackDraft,
  type PackDraftCheck,
  type PackEditDraft,
  type PackFileChange,
  type PackFileText,
  type PackNodeRow,
  type PackPush,
  type PackRestore,
  type RevisionFile,
  type TextDifference,
} from '@/common/packs/pack-revision';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestService } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { authoriseRules } from './authorise-rules';
import {
  announceRevision,
  checkZone,
  commitRevision,
  type RevisionChange,
  revisionOf,
} from './commit-revision';
import { checkMonitorParents } from './monitor-parents';
import { checkParameters, maskDraft, saveSecretFiles } from './parameter-changes';
import { previewPush } from './preview-push';
import {
  findTexts,
  listRevisions,
  lockRevisions,
  packsWithRules,
  type StoredRevision,
  saveTexts,
} from './revision-store';
import { admit } from './rollouts/admit-push';
import { commitBesideRollout } from './rollouts/commit-beside-rollout';
import { addRollout, lockOpenRollout } from './rollouts/rollout-store';
import type { FileSecretTools } from './secrets/file-secrets';
import { saveSecret } from './secrets/secret-service';
import { listNodes } from './status/node-status-queries';
import { findUnmatchedSettings } from './status/unmatched-settings';
import { validateText } from './validate-text';

export interface RevisionServiceDeps extends FileSecretTools {
  readonly database: Database;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly requests: RequestService;
  /** The packs shipped with this server. */
  readonly shipped: () => PackTexts;
}

export type RevisionService = ReturnType<typeof createRevisionService>;

const HISTORY_PAGE = 50;

/** Manages packs at the `global` and `zone` levels. */
export function createRevisionService(deps: RevisionServiceDeps) {
  const { database } = deps;
  return {
    history: (scope: string, before: number | null) =>
      listRevisions(database, { scope, before, limit: HISTORY_PAGE }),

    /** A scope's files in the current or a given revision. */
    files: (scope: string, number?: number) => filesWithTexts(database, scope, number),

    /** File differences between two revisions. */
    async differences(scope: string, from: number, to: number): Promise<TextDifference[]> {
      const before = await revisionOf(database, scope, from);
      const after = await revisionOf(database, scope, to);
      const texts = await findTexts(database, hashesOf([...before.files, ...after.files]));
      const textIn = ({ files }: StoredRevision, path: string) =>
        texts.get(files.find((file) => file.path === path)?.sha256 ?? '') ?? null;
      return differencesOf(before.files, after.files).map((difference) => ({
        ...difference,
        before: textIn(before, difference.path),
        after: textIn(after, difference.path),
      }));
    },

    /** Replaces the secrets of a computed edit with placeholders that can be pushed. */
    async masked(draft: PackEditDraft, by: Actor): Promise<PackEditDraft> {
      const { changes } = await maskDraft(
        database,
        deps,
        { ...draft, changes: [...draft.changes] },
        by,
      );
      return {
        ...draft,
        changes: changes.filter(({ path, text }) => !text || text !== draft.before[path]),
      };
    },

    unmatched: async (scope: string): Promise<string[]> =>
      findUnmatchedSettings(database, scope, (await filesWithTexts(database, scope)).files),

    /** Each node's revision of a scope, failures first. */
    nodes: (scope: string) => listNodes(database, scope, deps.clock.wallMs()),

    /**
     * Previews a push on the agents' current data.
     * @throws {AppError} FORBIDDEN for rules without the `enforce` grant, since plans reveal files
     */
    async preview(draft: PackDraft, by: Actor): Promise<FleetPreview> {
      for (const change of draft.changes) validateText(change, draft.scope);
      authoriseRules(draft.changes, by, deps.clock.wallMs(), await packsWithRules(database));
      const nodes = await listNodes(database, draft.scope, deps.clock.wallMs());
      return previewPush(await maskDraft(database, deps, draft), nodes, deps.requests);
    },

    /** Validates a draft as a node would, without revealing node data. */
    check: async (draft: PackDraft): Promise<PackDraftCheck> =>
      validateDraft(draft, await listNodes(database, draft.scope, deps.clock.wallMs()), deps),

    /**
     * Explains one file of a draft.
     * @throws {AppError} if the node request fails
     */
    async explain({
      nodeId,
      ...asked
    }: PackDraft & { readonly nodeId: string; readonly path: string }) {
      const draft = await maskDraft(database, deps, asked);
      const response = await deps.requests.ask(nodeId, {
        ask: 'explain-draft',
        ...asked,
        ...draft,
      });
      return parseResponse(response, readExplanationParts);
    },

    /**
     * A pack's current inputs on a node.
     * @throws {AppError} if the node request fails
     */
    async record(nodeId: string, pack: string): Promise<PackDataSnapshot> {
      const response = await deps.requests.ask(nodeId, { ask: 'record-pack', pack });
      return parseResponse(response, bySchema(packDataSnapshot));
    },

    /**
     * @returns the new revision number
     * @throws {AppError} CONFLICT after a concurrent push; INVALID for malformed YAML
     */
    push({ changes, follows, source, ...wanted }: PackPush, by: Actor): Promise<number> {
      for (const change of changes) validateText(change, wanted.scope);
      const next = async (sql: Sql, before: StoredRevision) => ({
        ...(source === undefined ? before : { source, sourced: null }),
        files: await changedFiles(
          sql,
          before,
          changes,
          await saveSecretFiles(sql, deps, { before, changes }, by),
        ),
      });
      const mark = (sql: Sql, changed: readonly FileDifference[]) =>
        markOrigins(sql, changed, { follows, shipped: deps.shipped() });
      return push(deps, by, { ...wanted, next, mark, former: null });
    },

    /** Restores earlier files as a new revision, because history is append-only. */
    restore({ revision, ...wanted }: PackRestore, by: Actor): Promise<number> {
      const next = (sql: Sql) => revisionOf(sql, wanted.scope, revision);
      return push(deps, by, { ...wanted, next, former: revision });
    },
  };
}

async function filesWithTexts(sql: Sql, scope: string, wanted?: number) {
  const { number, source, sourced, ...revision } = await revisionOf(sql, scope, wanted);
  const texts = await findTexts(sql, hashesOf(revision.files));
  const files = revision.files.map(
    ({ path, sha256 }): PackFileText => ({ path, text: texts.get(sha256) ?? '' }),
  );
  return { revision: number, files, source, sourced };
}

interface Push extends Pick<PackPush, 'scope' | 'base' | 'reason' | 'rollout' | 'secrets'> {
  readonly next: RevisionChange['next'];
  readonly mark?: NonNullable<RevisionChange['mark']>;
  /** The restored revision; null for new content. */
  readonly former: number | null;
}

async function push(deps: RevisionServiceDeps, by: Actor, wanted: Push): Promise<number> {
  const { database, clock } = deps;
  const { scope, base, reason, rollout, next, mark } = wanted;
  const nowMs = clock.wallMs();
  const author = by.user.name;
  const number = await database.transaction(async (sql) => {
    // The rollout driver takes these locks in the same order.
    const open =
      rollout === undefined && wanted.former === null
        ? await lockOpenRollout(sql, scope)
        : undefined;
    await lockRevisions(sql);
    await checkZone(sql, scope);
    const state = await admit(sql, { ...wanted, isBesideRollout: open !== undefined }, nowMs);
    const paths: string[] = [];
    const check = async (changed: readonly FileDifference[], before: StoredRevision) => {
      if (before.number !== base) throw overtaken(scope, base, before.number);
      paths.push(...changed.map(({ path }) => path));
      authoriseRules(changed, by, nowMs, await packsWithRules(sql));
    };
    const change = { scope, reason, author, by, next, check, ...(mark !== undefined && { mark }) };
    const revision = await (open === undefined
      ? commitRevision(sql, deps, change)
      : commitBesideRollout(sql, deps, open, change));
    await checkParameters(sql, deps, scope, paths);
    await checkMonitorParents(sql, paths, { base, isRestore: wanted.former !== null });
    for (const secret of wanted.secrets ?? []) await saveSecret(sql, deps, secret, by);
    if (rollout !== undefined) {
      const who = { author, authorId: by.user.id, createdMs: nowMs };
      await addRollout(sql, { scope, revision, base, plan: rollout, state, ...who });
    }
    return revision;
  });
  await announceRevision(deps, { scope, number, author, reason });
  return number;
}

function overtaken(scope: string, base: number, present: number): AppError {
  return new AppError(
    'CONFLICT',
    `The packs for ${scope} are now at revision ${present}, but this change is based on ${base}. Review the changes, then push again.`,
  );
}

async function changedFiles(
  sql: Sql,
  { files }: StoredRevision,
  changes: readonly PackFileChange[],
  saved: readonly RevisionFile[],
): Promise<readonly RevisionFile[]> {
  const written = changes.flatMap(({ path, text }) =>
    text === null || saved.some((file) => file.path === path) ? [] : [{ path, text }],
  );
  const hashes = await saveTexts(
    sql,
    written.map(({ text }) => text),
  );
  const fresh = written.map(({ path, text }, index) => ({
    path,
    sha256: hashes[index] ?? '',
    bytes: Buffer.byteLength(text),
  }));
  const touched = new Set(changes.map(({ path }) => path));
  const kept = files.filter(({ path }) => !touched.has(path));
  return [...kept, ...saved, ...fresh].sort((a, b) => (a.path < b.path ? -1 : 1));
}

function hashesOf(files: readonly RevisionFile[]): string[] {
  return files.map(({ sha256 }) => sha256);
}

/** Nodes to try, so that an offline one does not block the editor. */
const TRIED_MAX = 3;

/** Validates a draft on the first node that responds. */
async function validateDraft(
  draft: PackDraft,
  nodes: readonly PackNodeRow[],
  deps: RevisionServiceDeps,
): Promise<PackDraftCheck> {
  let masked: PackDraft;
  try {
    for (const change of draft.changes) validateText(change, draft.scope);
    masked = await maskDraft(deps.database, deps, draft);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { by: null, faults: [error.message] };
  }
  const asked = nodes.filter(({ revision }) => revision === draft.base).slice(0, TRIED_MAX);
  for (const node of asked) {
    const { answers } = await previewPush(masked, [node], deps.requests);
    const [answer] = answers;
    if (answer !== undefined) return { by: node.name, faults: answer.preview.faults };
  }
  return { by: null, faults: [] };
}

interface Marking {
  /** Files just updated to their shipped versions. */
  readonly follows: readonly string[];
  readonly shipped: PackTexts;
}

/** Records the shipped version that new and updated files are based on, for later merges. */
async function markOrigins(
  sql: Sql,
  changed: readonly FileDifference[],
  { follows, shipped }: Marking,
): Promise<readonly FileDifference[]> {
  const marked = changed.flatMap(({ path, change }) => {
    const text = change === 'added' || follows.includes(path) ? shipped.get(path) : undefined;
    return text === undefined || change === 'removed' ? [] : [{ path, text }];
  });
  const hashes = await saveTexts(
    sql,
    marked.map(({ text }) => text),
  );
  const origins = new Map(marked.map(({ path }, at) => [path, hashes[at]]));
  return changed.map((file) => {
    const origin = origins.get(file.path);
    return origin === undefined ? file : { ...file, origin };
  });
}
