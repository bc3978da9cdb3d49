import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  type AccessRemoval,
  isConfirmed,
  otherSourcesOf,
  type RemovalImpact,
  type RemovalStatus,
  removalImpact,
} from '@/common/compliance/access/access-removal';
import type { AccessNode, FleetAccess } from '@/common/compliance/access/fleet-access';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, type PackDraft, type SavedRevision } from '@/common/packs/pack-revision';
import {
  findAccessNodes,
  findFleetAccess,
  findRemovalResults,
  findRemovedAccounts,
} from '@/server/compliance/host-access-queries';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { WriteForm } from '../form-writer';
import type { RevisionService } from '../revision-service';
import { findOldAgentWarnings } from '../status/old-agent-queries';
import {
  type RemovalFile,
  removalChanges,
  removalFiles,
  removalRules,
  rulesIdOf,
} from './access-removal-files';
import { findOverrides, type RemovalOverrides } from './overridden-rules';

export interface HostAccessDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly revisions: Pick<RevisionService, 'files' | 'askNodes'>;
  readonly writeForm: WriteForm;
}

export interface RemovalDraft extends RemovalImpact, RemovalOverrides {
  /** For `packs.preview`. */
  readonly draft: PackDraft;
  /** Why it cannot be deployed. */
  readonly blockers: readonly string[];
}

export interface ConfirmedRemoval extends AccessRemoval {
  readonly reason: string;
  /** The IDs of the nodes that may lose their last administrator. */
  readonly acceptLockout: readonly string[];
}

export interface RemovalRow extends Omit<RemovalStatus, 'nodes'> {
  readonly confirmed: number;
  /** Those of the confirmed nodes that may have other sources of access. */
  readonly withOtherSources: number;
  /** The nodes to which it applies. */
  readonly total: number;
}

export interface HostAccessService {
  inventory(): Promise<FleetAccess>;
  draft(removal: AccessRemoval): Promise<RemovalDraft>;
  remove(
    removal: ConfirmedRemoval,
    by: Actor,
  ): Promise<SavedRevision & { readonly rules: readonly string[] }>;
  removals(): Promise<RemovalRow[]>;
  removal(rules: string): Promise<RemovalStatus>;
  draftEnd(rules: string): Promise<RemovalOverrides>;
  endRemoval(rules: string, by: Actor): Promise<SavedRevision>;
}

const scope = GLOBAL_SCOPE;

/** The account inventory, and the rule files that remove access. */
export function createHostAccessService(deps: HostAccessDeps): HostAccessService {
  const { database, clock, writeForm } = deps;
  const nodes = () => findAccessNodes(database, clock.wallMs());
  return {
    inventory: () => findFleetAccess(database, clock.wallMs()),

    async draft(removal) {
      const drafted = await draftRemoval(deps, removal);
      const ids = removalRules(removal).map(({ path }) => rulesIdOf(path));
      return { ...drafted, ...(await findOverrides(deps, drafted.draft, ids)) };
    },

    async remove({ reason, acceptLockout, ...removal }, by) {
      const { blockers, lockedOut } = await draftRemoval(deps, removal);
      if (blockers.length > 0) throw new AppError('CONFLICT', blockers.join(' '));
      const names = lockedOut
        .filter(({ id }) => !acceptLockout.includes(id))
        .map(({ name }) => name);
      if (names.length > 0) {
        const message = `This may remove the last administrator of ${names.join(', ')}. Give another account access first, or accept the lockout of these nodes.`;
        throw new AppError('CONFLICT', message);
      }
      const changes = (files: PackTexts) => removalChanges(files, removal);
      const saved = await writeForm({ scope, isForAgents: true, reason, changes }, by);
      return { ...saved, rules: removalRules(removal).map(({ path }) => rulesIdOf(path)) };
    },

    async removals() {
      const [{ texts }, all] = [await currentFiles(deps), await nodes()];
      const rows: RemovalRow[] = [];
      for (const file of removalFiles(texts)) {
        const { nodes: results, ...head } = await statusOf(deps, file, all);
        const total = results.filter(({ status }) => status !== 'not-eligible').length;
        const confirmed = results.filter(isConfirmed);
        const withOtherSources = confirmed.filter((node) => node.hasOtherSources).length;
        rows.push({ ...head, total, confirmed: confirmed.length, withOtherSources });
      }
      return rows;
    },

    removal: async (rules) =>
      statusOf(deps, requireFile((await currentFiles(deps)).texts, rules), await nodes()),

    async draftEnd(rules) {
      const { base, texts } = await currentFiles(deps);
      const changes = [{ path: requireFile(texts, rules).path, text: null }];
      return findOverrides(deps, { scope, base, changes }, [rules]);
    },

    endRemoval(rules, by) {
      const changes = (files: PackTexts) => [{ path: requireFile(files, rules).path, text: null }];
      return writeForm(
        { scope, isForAgents: false, reason: `Stop enforcing ${rules}`, changes },
        by,
      );
    },
  };
}

async function currentFiles({
  revisions,
}: HostAccessDeps): Promise<{ base: number; texts: PackTexts }> {
  const { revision, files } = await revisions.files(scope);
  return { base: revision, texts: new Map(files.map(({ path, text }) => [path, text])) };
}

function requireFile(files: PackTexts, rules: string): RemovalFile {
  const file = removalFiles(files).find((each) => each.rules === rules);
  if (file === undefined) throw new AppError('NOT_FOUND', `Removal ${rules} not found.`);
  return file;
}

async function draftRemoval(
  deps: HostAccessDeps,
  removal: AccessRemoval,
): Promise<Omit<RemovalDraft, keyof RemovalOverrides>> {
  const { account, fingerprints } = removal;
  if (account === undefined && fingerprints.length === 0)
    throw new AppError('INVALID', 'Select an account or at least one key.');
  const { base, texts } = await currentFiles(deps);
  const draft = { scope, base, changes: removalChanges(texts, removal) };
  const deployed = removalFiles(texts);
  const impact = removalImpact(
    await findFleetAccess(deps.database, deps.clock.wallMs()),
    { accounts: account === undefined ? [] : [account.name], fingerprints },
    {
      accounts: deployed.flatMap((file) => file.accounts),
      fingerprints: deployed.flatMap((file) => file.fingerprints),
    },
  );
  // An older agent would reject this revision and every later one.
  const blockers = (await findOldAgentWarnings(deps.database, draft)).slice(0, 1);
  return { ...impact, draft, blockers };
}

async function statusOf(
  { database, clock }: HostAccessDeps,
  file: RemovalFile,
  nodes: readonly AccessNode[],
): Promise<RemovalStatus> {
  const { rules, summary } = file;
  const results = await findRemovalResults(database, rules, clock.wallMs());
  const accounts = await findRemovedAccounts(database, file);
  return {
    rules,
    summary,
    nodes: nodes.map((node) => {
      const { id, name, isReporting } = node;
      const result = results.get(id) ?? {
        status: isReporting ? 'pending' : 'no-report',
        evidence: '',
      };
      // Until the rule has removed the access, the inventory is expected to show it.
      const remaining = isConfirmed(result) ? (accounts.get(id) ?? []) : [];
      const otherSources = otherSourcesOf(node, remaining, file);
      return { id, name, hasOtherSources: otherSources.length > 0, otherSources, ...result };
    }),
  };
}
