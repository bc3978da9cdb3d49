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
  type PushedRevision,
  type RevisionFile,
  type TextDifference,
  type ValidatedDraft,
} from '@/common/packs/pack-revision';
import { serverFileWarnings } from '@/common/packs/server-file-warnings';
import type { MemberProber } from '@/common/packs/service-health';
import { sshLockoutWarnings } from '@/common/packs/ssh-lockout';
import { validateText } from '@/common/packs/validate-text';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { hasRuleScope } from '@/server/platform/policy';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestService } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { authoriseRules } from './authorise-rules';
import {
  announceRevision,
  checkZone,
  commitRevision,
  type RevisionChange,
  restoring,
  revisionOf,
} from './commit-revision';
import { authoriseRevision } from './effects/authorise-effects';
import { findDeletedRules, withLeftoverWarnings } from './forms/rule-removal';
import { fromFolder, rebased, restoredBy, sourcesOf } from './limited-revisions';
import { checkMonitorParents } from './monitor-parents';
import { authorisePackFiles, filesWithinLimit, packLimitOf } from './pack-limit';
import { checkParameters, maskDraft, saveSecretFiles } from './parameter-changes';
import { keepingManifests, previewPush } from './preview-push';
import {
  findTexts,
  hasNodeAhead,
  listRevisions,
  lockRevisions,
  packsWithRules,
  type StoredRevision,
  saveTexts,
} from './revision-store';
import { admit } from './rollouts/admit-push';
import { commitBesideRollout } from './rollouts/commit-beside-rollout';
import { draftsDuringRollout } from './rollouts/draft-during-rollout';
import { addRollout, lockOpenRollout, revisionFor } from './rollouts/rollout-store';
import { tokenNeedsApproval } from './rollouts/token-policy';
import { concealSecrets } from './secrets/conceal-secrets';
import type { FileSecretTools } from './secrets/file-secrets';
import { secretDifferences } from './secrets/replaced-secrets';
import { changedSecrets, planSecrets } from './secrets/revision-secrets';
import { findSshLockouts, mayAffectLogins } from './ssh-lockouts';
import { findGroupConflictWarnings } from './status/group-conflict-warnings';
import { listNodes } from './status/node-status-queries';
import { findOldAgentWarnings, withOldAgentWarnings } from './status/old-agent-queries';
import { recheckNodes } from './status/recheck-nodes';
import { withServices } from './status/service-health-queries';
import { findUnmatchedSettings } from './status/unmatched-settings';
import { draftUndo } from './undo/draft-undo';
import {
  type DraftFaults,
  type DraftValidationDeps,
  NO_FAULTS,
  validateDraft,
} from './validation/validate-draft';

export interface RevisionServiceDeps extends FileSecretTools, DraftValidationDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly requests: RequestService;
  readonly memberProber: MemberProber;
  /** The packs shipped with this server. */
  readonly shipped: () => PackTexts;
}

export type RevisionService = ReturnType<typeof createRevisionService>;

const HISTORY_PAGE = 50;
const FAULTS_SHOWN = 20;

/** Manages packs at the `global` and `zone` levels. */
export function createRevisionService(deps: RevisionServiceDeps) {
  const { database } = deps;
  return {
    history: (scope: string, before: number | null) =>
      listRevisions(database, { scope, before, limit: HISTORY_PAGE }),

    /**
     * A scope's files in the current or a given revision.
     * @param by a token that is limited to packs gets only their files, and their `packSources`
     */
    files: (scope: string, number?: number, by?: Actor) =>
      filesWithTexts(database, scope, number, by),

    /** @throws {AppError} FORBIDDEN for a file outside the packs that a token is limited to */
    ownDraft: <Draft extends PackDraft>(draft: Draft, by: Actor): Promise<Draft> =>
      ownDraft(database, draft, by),

    /** File differences between two revisions. */
    async differences(
      { scope, from, to, withSecrets }: Comparison,
      by: Actor,
    ): Promise<TextDifference[]> {
      const before = await revisionOf(database, scope, from);
      const after = await revisionOf(database, scope, to);
      const texts = await findTexts(database, hashesOf([...before.files, ...after.files]));
      const textIn = ({ files }: StoredRevision, path: string) =>
        texts.get(files.find((file) => file.path === path)?.sha256 ?? '') ?? null;
      const files = filesWithinLimit(by, differencesOf(before.files, after.files)).map(
        (difference) => ({
          ...difference,
          before: textIn(before, difference.path),
          after: textIn(after, difference.path),
        }),
      );
      return [
        ...(to < from ? await withRollbackWarnings(database, { scope, base: from }, files) : files),
        ...(withSecrets ? await secretDifferences(database, scope, { from, to }, by) : []),
      ];
    },

    /** Replaces the secrets of a computed edit with placeholders that can be pushed. */
    async masked(draft: PackEditDraft, by: Actor): Promise<PackEditDraft> {
      authorisePackFiles(by, draft.changes);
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

    /** @throws {AppError} INVALID for a malformed file, whose secrets could not be found */
    async mask(draft: PackDraft, by: Actor): Promise<PackDraft['changes']> {
      authorisePackFiles(by, draft.changes);
      await validateTexts(database, draft);
      const { draft: shown } = await withoutGuesses(deps, draft, by);
      return (await maskDraft(database, deps, shown)).changes;
    },

    unmatched: async (scope: string): Promise<string[]> => [
      ...(await findUnmatchedSettings(
        database,
        scope,
        (
          await filesWithTexts(database, scope)
        ).files,
      )),
      ...(await findGroupConflictWarnings(database, scope)).map(({ text }) => text),
    ],

    /** Each node's revision of a scope, failures first. */
    nodes: async (scope: string): Promise<readonly PackNodeRow[]> =>
      withServices(database, await listNodes(database, scope, deps.clock.wallMs())),

    /** Runs the nodes' rules again, then probes their services. */
    async recheck(scope: string): Promise<PackNodeRow[]> {
      const listed = await listNodes(database, scope, deps.clock.wallMs());
      const nodes = await recheckNodes(listed, deps.requests);
      const probes = await deps.memberProber.probe(nodes.map(({ nodeId }) => nodeId));
      return withServices(database, nodes, probes);
    },

    /**
     * Previews a push on the agents' current data.
     * @throws {AppError} FORBIDDEN for rules without the `enforce` grant, since plans reveal files
     */
    async preview(given: ValidatedDraft, by: Actor): Promise<FleetPreview> {
      const own = await ownDraft(database, given, by);
      const { draft, warnings: uncompared } = await withoutGuesses(deps, own, by);
      const { faults, storedFaults, warnings } = await faultsOf(deps, draft);
      authoriseRules(draft.changes, by, deps.clock.wallMs(), {
        ruled: await packsWithRules(database),
        action: 'preview',
      });
      const nodes = await listNodes(database, draft.scope, deps.clock.wallMs());
      const forNodes = await draftForNodes(database, await maskDraft(database, deps, draft));
      const allFaults = [...(await dryRunFaults(deps, draft, by)), ...faults];
      const previews = await previewOnNodes(deps, forNodes, nodes, mayOnlyPreview(by));
      return {
        faults: allFaults,
        storedFaults,
        warnings: [...sshLockoutWarnings(previews.answers), ...warnings, ...uncompared],
        ...previews,
        ...(await findDeletedRules(database, draft)),
      };
    },

    /** The nodes' own previews, for a caller that reveals only the names of rules. */
    async askNodes(draft: PackDraft): Promise<Pick<FleetPreview, 'answers' | 'silent'>> {
      const nodes = await listNodes(database, draft.scope, deps.clock.wallMs());
      return previewOnNodes(deps, await draftForNodes(database, draft), nodes);
    },

    /** Validates a draft as a node would, without revealing node data. */
    check: async (draft: PackDraft): Promise<PackDraftCheck> =>
      checkDraft(draft, await listNodes(database, draft.scope, deps.clock.wallMs()), deps),

    /**
     * Explains one file of a draft.
     * @throws {AppError} if the node request fails
     */
    async explain({
      nodeId,
      ...asked
    }: PackDraft & { readonly nodeId: string; readonly path: string }) {
      const draft = await maskDraft(database, deps, asked);
      const { revision } = await revisionFor(database, draft.scope, nodeId);
      const earlier = await draftsDuringRollout(database, draft, [revision]);
      const response = await deps.requests.ask(nodeId, {
        ask: 'explain-draft',
        ...asked,
        ...(earlier.get(revision) ?? draft),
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
     * @throws {AppError} CONFLICT after a concurrent push; INVALID for an invalid file
     */
    async push(given: PackPush, by: Actor): Promise<PushedRevision> {
      const { follows, source, ...wanted } = await ownDraft(database, given, by);
      if (await isDeployed(deps, wanted, by)) return { revision: wanted.base, isUnchanged: true };
      const { faults, ...found } = await faultsOf(deps, wanted);
      const lockouts = faults.length > 0 ? [] : await lockoutWarnings(deps, wanted, by);
      const warnings = [...lockouts, ...found.warnings];
      const deleted = await findDeletedRules(database, wanted);
      const filesAfter = nextFiles(deps, wanted.changes, by);
      const next = async (sql: Sql, before: StoredRevision) => ({
        ...(source === undefined ? before : fromFolder(before, source, by)),
        files: await filesAfter(sql, before),
      });
      const mark = (sql: Sql, changed: readonly FileDifference[]) =>
        markOrigins(sql, changed, { follows, shipped: deps.shipped() });
      const revision = await push(deps, by, { ...wanted, next, mark, faults, former: null });
      return { revision, ...deleted, ...(warnings.length > 0 && { warnings }) };
    },

    draftUndo: ({ scope, revision }: { scope: string; revision: number }, by: Actor) =>
      draftUndo(database, { scope, revision, by, nowMs: deps.clock.wallMs() }),

    /** Restores earlier files as a new revision, because history is append-only. They are not validated again. */
    restore({ revision, ...wanted }: PackRestore, by: Actor): Promise<number> {
      const next: Push['next'] = async (sql, before) =>
        restoredBy(by, before, await revisionOf(sql, wanted.scope, revision));
      return push(deps, by, {
        ...wanted,
        ...restoring(wanted.scope, revision),
        next,
        former: revision,
      });
    },
  };
}

interface Comparison {
  readonly scope: string;
  readonly from: number;
  readonly to: number;
  readonly withSecrets?: boolean | undefined;
}

/** Refuses another pack before its files are validated, even if they equal the deployed ones. */
async function ownDraft<Draft extends PackDraft>(
  sql: Sql,
  draft: Draft,
  by: Actor,
): Promise<Draft> {
  authorisePackFiles(by, draft.changes);
  return rebased(sql, draft, by);
}

/** Whether a push has only secrets to skip. A pipeline sends them with every run. */
async function isDeployed(
  deps: RevisionServiceDeps,
  wanted: Omit<PackPush, 'follows'>,
  by: Actor,
): Promise<boolean> {
  const { scope, base, changes, secrets = [], stagedSecrets = [], skipUnchangedSecrets } = wanted;
  if (!skipUnchangedSecrets || changes.length + secrets.length > 0) return false;
  return deps.database.transaction(
    async (sql) =>
      (await changedSecrets(sql, deps, stagedSecrets, by)).length === 0 &&
      (await revisionOf(sql, scope)).number === base &&
      !(await hasNodeAhead(sql, scope)),
  );
}

async function withRollbackWarnings(
  sql: Sql,
  target: Pick<PackDraft, 'scope' | 'base'>,
  files: readonly TextDifference[],
): Promise<TextDifference[]> {
  return withLeftoverWarnings(sql, target, await withOldAgentWarnings(sql, target, files));
}

async function filesWithTexts(sql: Sql, scope: string, wanted?: number, by?: Actor) {
  const revision = await revisionOf(sql, scope, wanted);
  const { number, source, sourced } = revision;
  const packs = by && packLimitOf(by);
  const own = by ? filesWithinLimit(by, revision.files) : revision.files;
  const texts = await findTexts(sql, hashesOf(own));
  const files = own.map(
    ({ path, sha256 }): PackFileText => ({ path, text: texts.get(sha256) ?? '' }),
  );
  return {
    revision: number,
    files,
    source,
    sourced,
    ...(packs && { packSources: sourcesOf(revision, packs) }),
  };
}

interface Push
  extends Pick<
    PackPush,
    'scope' | 'base' | 'reason' | 'rollout' | 'secrets' | 'stagedSecrets' | 'skipUnchangedSecrets'
  > {
  readonly next: RevisionChange['next'];
  readonly mark?: NonNullable<RevisionChange['mark']>;
  /** The restored revision; null for new content. */
  readonly former: number | null;
  /** Reported last, after missing permissions and conflicts. */
  readonly faults?: readonly string[];
}

async function push(deps: RevisionServiceDeps, by: Actor, wanted: Push): Promise<number> {
  const { database, clock } = deps;
  const { scope, reason, rollout, next, mark } = wanted;
  const nowMs = clock.wallMs();
  const author = by.user.name;
  const committed = await database.transaction(async (sql) => {
    // The rollout driver takes these locks in the same order.
    const open =
      rollout === undefined && wanted.former === null && !wanted.stagedSecrets?.length
        ? await lockOpenRollout(sql, scope)
        : undefined;
    await lockRevisions(sql);
    await checkZone(sql, scope);
    const { base } = await rebased(sql, wanted, by);
    const state = await admit(sql, { ...wanted, by, isBesideRollout: open !== undefined }, nowMs);
    const secrets = await planSecrets(sql, deps, wanted, by);
    const paths: string[] = [];
    const check: RevisionChange['check'] = async (changed, before, after) => {
      if (before.number !== base) throw overtaken(scope, base, before.number);
      paths.push(...changed.map(({ path }) => path));
      authoriseRules(changed, by, nowMs, { ruled: await packsWithRules(sql), action: 'deploy' });
      if (!mayDeployRules(by))
        await authoriseRevision(sql, { scope, before: before.files, after }, by);
    };
    const change = { scope, reason, author, by, next, check, ...(mark !== undefined && { mark }) };
    const revision = await (open
      ? commitBesideRollout(sql, deps, open, change)
      : commitRevision(sql, deps, { ...change, mayKeepFiles: secrets.areChanged }));
    await checkParameters(sql, deps, scope, paths);
    await checkMonitorParents(sql, paths, { base, isRestore: wanted.former !== null });
    rejectFaults(wanted.faults);
    await secrets.save(revision);
    if (rollout !== undefined) {
      const who = { author, authorId: by.user.id, createdMs: nowMs };
      const tokenId = by.source.kind === 'token' ? by.source.tokenId : '';
      const token = { tokenId, needsApproval: tokenNeedsApproval(by) };
      await addRollout(sql, { scope, revision, base, plan: rollout, state, ...who, ...token });
    }
    return revision;
  });
  await announceRevision(deps, {
    scope,
    number: committed,
    author,
    reason,
    isInWaves: rollout !== undefined,
  });
  return committed;
}

/** Such a token may also change what rules depend on, without the scope `enforce`. */
function mayDeployRules({ source, user }: Actor): boolean {
  return hasRuleScope(source, 'rules:deploy') && user.grants.includes('enforce');
}

/** Such a token is given to merge requests, whose authors must not learn about private files. */
function mayOnlyPreview(by: Actor): boolean {
  return hasRuleScope(by.source, 'rules:preview') && !mayDeployRules(by);
}

async function withoutGuesses<Draft extends PackDraft>(
  deps: RevisionServiceDeps,
  draft: Draft,
  by: Actor,
): Promise<{ readonly draft: Draft; readonly warnings: readonly string[] }> {
  if (!mayOnlyPreview(by)) return { draft, warnings: [] };
  await validateTexts(deps.database, draft);
  return concealSecrets(deps.database, deps, draft);
}

async function lockoutWarnings(
  deps: RevisionServiceDeps,
  { scope, base, changes, refuseSshLockout = false }: Omit<PackPush, 'follows'>,
  by: Actor,
): Promise<string[]> {
  const { database, clock } = deps;
  const draft = { scope, base, changes };
  if (!mayAffectLogins(draft, (await filesWithTexts(database, scope)).files)) return [];
  const ruled = await packsWithRules(database);
  try {
    authoriseRules(changes, by, clock.wallMs(), { ruled, action: 'deploy' });
  } catch {
    // The push repeats this for the files that differ.
    return [];
  }
  const forNodes = await draftForNodes(database, await maskDraft(database, deps, draft));
  const nodes = await listNodes(database, scope, clock.wallMs());
  return findSshLockouts(nodes, (some) => previewOnNodes(deps, forNodes, some), refuseSshLockout);
}

/** Reads the stored files only if a change is invalid without them. */
async function validateTexts(
  database: Database,
  { scope, changes }: Pick<PackDraft, 'scope' | 'changes'>,
): Promise<void> {
  try {
    for (const change of changes) validateText(change, scope);
  } catch {
    const { files } = await filesWithTexts(database, scope);
    const stored = new Map(files.map(({ path, text }) => [path, text]));
    for (const change of changes) validateText(change, scope, stored.get(change.path));
  }
}

async function faultsOf(
  deps: RevisionServiceDeps,
  { scope, base, changes, codeFiles, skipValidation }: ValidatedDraft,
): Promise<DraftFaults> {
  await validateTexts(deps.database, { scope, changes });
  const found = skipValidation
    ? NO_FAULTS
    : await validateDraft(
        deps,
        await maskDraft(deps.database, deps, { scope, base, changes }),
        codeFiles,
      );
  const own = await serverWarnings(deps.database, { scope, base, changes });
  return { ...found, warnings: [...found.warnings, ...own] };
}

async function serverWarnings(sql: Sql, draft: PackDraft): Promise<string[]> {
  return [
    ...draft.changes.flatMap(serverFileWarnings),
    ...(await findOldAgentWarnings(sql, draft)),
  ];
}

function rejectFaults(faults: readonly string[] = []): void {
  if (faults.length === 0) return;
  const more = faults.length > FAULTS_SHOWN ? [`And ${faults.length - FAULTS_SHOWN} more.`] : [];
  const advice =
    'Nothing was deployed. If these refer to definitions that exist only on some hosts, push with --skip-validation.';
  throw new AppError('INVALID', [...faults.slice(0, FAULTS_SHOWN), ...more, advice].join('\n'));
}

function nextFiles(deps: RevisionServiceDeps, changes: readonly PackFileChange[], by: Actor) {
  return async (sql: Sql, before: StoredRevision): Promise<readonly RevisionFile[]> =>
    changedFiles(sql, before, changes, await saveSecretFiles(sql, deps, { before, changes }, by));
}

class DryRunRollback extends Error {}

/** Saves a draft and rolls back, to find what a push checks against stored data, such as parents. */
async function dryRunFaults(
  deps: RevisionServiceDeps,
  { scope, base, changes }: PackDraft,
  by: Actor,
): Promise<string[]> {
  const filesAfter = nextFiles(deps, changes, by);
  const paths: string[] = [];
  try {
    await deps.database.transaction(async (sql) => {
      await checkZone(sql, scope);
      await commitRevision(sql, deps, {
        scope,
        by,
        author: by.user.name,
        reason: 'Preview',
        next: async (_, before) => ({ ...before, files: await filesAfter(sql, before) }),
        check: (changed) => void paths.push(...changed.map(({ path }) => path)),
      });
      await checkParameters(sql, deps, scope, paths);
      await checkMonitorParents(sql, paths, { base, isRestore: false });
      throw new DryRunRollback();
    });
  } catch (error) {
    if (AppError.is(error)) return [error.message];
    if (!(error instanceof DryRunRollback)) throw error;
  }
  return [];
}

async function draftForNodes(sql: Sql, draft: PackDraft): Promise<PackDraft> {
  const { files } = await revisionOf(sql, draft.scope);
  return keepingManifests(
    draft,
    files.map(({ path }) => path),
  );
}

/** During a rollout, the nodes run different revisions. */
async function previewOnNodes(
  { database, requests }: RevisionServiceDeps,
  draft: PackDraft,
  nodes: readonly PackNodeRow[],
  isRestricted = false,
): Promise<Pick<FleetPreview, 'answers' | 'silent'>> {
  const running = nodes.map(({ revision }) => revision);
  const earlier = await draftsDuringRollout(database, draft, running);
  return previewPush(draft, nodes, requests, { earlier, isRestricted });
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

/** Validates a draft on the server, then on the first node that responds. */
async function checkDraft(
  draft: PackDraft,
  nodes: readonly PackNodeRow[],
  deps: RevisionServiceDeps,
): Promise<PackDraftCheck> {
  let masked: PackDraft;
  try {
    await validateTexts(deps.database, draft);
    masked = await maskDraft(deps.database, deps, draft);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { by: null, faults: [error.message] };
  }
  const { faults, ...found } = await validateDraft(deps, masked);
  const warnings = [...found.warnings, ...(await serverWarnings(deps.database, draft))];
  const warned = warnings.length > 0 && { warnings };
  if (faults.length > 0) return { by: null, faults, ...warned };
  const forNodes = await draftForNodes(deps.database, masked);
  const asked = nodes.filter(({ revision }) => revision === draft.base).slice(0, TRIED_MAX);
  for (const node of asked) {
    const { answers } = await previewPush(forNodes, [node], deps.requests);
    const [answer] = answers;
    if (answer !== undefined) return { by: node.name, faults: answer.preview.faults, ...warned };
  }
  return { by: null, faults: [], ...warned };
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
