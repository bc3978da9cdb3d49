import { AppError } from '@/common/base/errors';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { roleOf } from '@/common/packs/pack-file-role';
import {
  differencesOf,
  GLOBAL_SCOPE,
  type RevisionFile,
  scopeOfZone,
} from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import type { AuthoriseNodeChanges, NodeChange } from '@/server/fleet/nodes/node-change';
import type { Actor } from '@/server/platform/actor';
import { missingGrant } from '@/server/platform/policy';
import { findRevision, findTexts } from '../revision-store';
import { listFileSecrets } from '../secrets/file-secrets';
import { listPackSecrets, OWNER_PREFIX } from '../secrets/secret-assignment';
import { findActiveRevisions } from '../secrets/secret-queries';
import { shippedPacks } from '../shipped-packs';
import { type Chain, type Dependencies, findDependencies, type ScopedSecret } from './dependencies';
import { ANY, canBeSame, type Input } from './input';
import { PackStack } from './pack-stack';

/** The texts of each scope: its newest revision and, during a rollout, the previous one. */
type Deployed = ReadonlyMap<string, readonly PackTexts[]>;

/** Stands for the zones that have no files of their own. */
const OTHER_ZONES = scopeOfZone('');
const NO_FILES: readonly PackTexts[] = [new Map()];
const NOTHING: Dependencies = { inputs: [], sources: new Map() };

/**
 * Requires `enforce` for changes of nodes and zones that an enforced rule, generator or secret
 * depends on.
 * @throws {AppError} FORBIDDEN with the dependency
 */
export const authoriseNodeChanges: AuthoriseNodeChanges = (sql, changes, by) =>
  requireEnforce(by, async () => {
    if (changes.length === 0) return undefined;
    const found = dependenciesOf(await findDeployed(sql), await findSecrets(sql));
    const ofZone = (zone: string): Dependencies =>
      found.get(scopeOfZone(zone)) ?? found.get(OTHER_ZONES) ?? NOTHING;
    return changes.map((change) => effectOf(change, ofZone)).find(Boolean);
  });

/**
 * Requires `enforce` for a revision that changes what an enforced rule, generator or secret depends
 * on, before or after it.
 * @throws {AppError} FORBIDDEN with the dependency
 */
export function authoriseRevision(
  sql: Sql,
  { scope, before, after }: RevisionFiles,
  by: Actor,
): Promise<void> {
  return requireEnforce(by, async () => {
    if (!differencesOf(before, after).some(isRead)) return undefined;
    const [deployed, secrets] = [await findDeployed(sql), await findSecrets(sql)];
    const withFiles = async (files: readonly RevisionFile[]) =>
      dependenciesOf(new Map(deployed).set(scope, [await textsOf(sql, files)]), secrets);
    const [old, next] = [await withFiles(before), await withFiles(after)];
    return [...next].map(([zone, own]) => difference(old.get(zone) ?? NOTHING, own)).find(Boolean);
  });
}

interface RevisionFiles {
  readonly scope: string;
  readonly before: readonly RevisionFile[];
  readonly after: readonly RevisionFile[];
}

async function requireEnforce(by: Actor, find: () => Promise<Chain | undefined>): Promise<void> {
  const missing = missingGrant(by, 'enforce');
  const chain = missing && (await find());
  if (chain === undefined) return;
  const [subject, ...rest] = chain;
  const text = rest.length === 0 ? subject : `${subject}, which depends on ${rest.join(' → ')}`;
  throw new AppError('FORBIDDEN', `This change affects ${text}. ${missing?.message}`);
}

function effectOf(change: NodeChange, ofZone: (zone: string) => Dependencies): Chain | undefined {
  const { zone, newZone = zone, groups = [], names = [], cluster = [] } = change;
  const changed: Input[] = [
    ...groups.map((name): Input => ({ kind: 'assigned-group', name })),
    ...names.map((name): Input => ({ kind: 'name', name })),
    ...(newZone === zone ? [] : [zone, newZone]).map((name): Input => ({ kind: 'zone', name })),
    ...cluster.map((kind): Input => ({ kind, name: ANY })),
  ];
  const [before, after] = [ofZone(zone), ofZone(newZone)];
  const read = [...after.inputs, ...before.inputs].find(({ input }) =>
    changed.some(({ kind, name }) => kind === input.kind && canBeSame(input.name, name)),
  );
  return read?.chain ?? difference(before, after);
}

function difference(before: Dependencies, after: Dependencies): Chain | undefined {
  const onlyIn = (one: Dependencies, other: Dependencies): Chain | undefined =>
    [...one.sources].find(([key]) => !other.sources.has(key))?.[1];
  return onlyIn(after, before) ?? onlyIn(before, after);
}

function dependenciesOf(
  deployed: Deployed,
  secrets: readonly ScopedSecret[],
): ReadonlyMap<string, Dependencies> {
  const zones = [OTHER_ZONES, ...deployed.keys()].filter((scope) => scope !== GLOBAL_SCOPE);
  const stacks = zones.flatMap((zone) =>
    (deployed.get(GLOBAL_SCOPE) ?? NO_FILES).flatMap((global) =>
      (deployed.get(zone) ?? NO_FILES).map((own) => ({
        zone,
        stack: new PackStack([shippedPacks(), global, own]),
      })),
    ),
  );
  return findDependencies(stacks, secrets);
}

async function findDeployed(sql: Sql): Promise<Deployed> {
  const deployed = new Map<string, PackTexts[]>();
  for (const { scope, number } of await findActiveRevisions(sql)) {
    const texts = await textsOf(sql, (await findRevision(sql, scope, number))?.files ?? []);
    deployed.set(scope, [...(deployed.get(scope) ?? []), texts]);
  }
  return deployed;
}

async function findSecrets(sql: Sql): Promise<ScopedSecret[]> {
  return [...(await listPackSecrets(sql, OWNER_PREFIX)), ...(await listFileSecrets(sql))];
}

async function textsOf(sql: Sql, all: readonly RevisionFile[]): Promise<PackTexts> {
  const files = all.filter(isRead);
  const texts = await findTexts(
    sql,
    files.map(({ sha256 }) => sha256),
  );
  return new Map(files.map(({ path, sha256 }) => [path, texts.get(sha256) ?? '']));
}

/** Nothing on a host depends on monitors and recordings, which can be thousands of files. */
function isRead({ path }: { readonly path: string }): boolean {
  return !['server', 'recording'].includes(roleOf(path.slice(path.indexOf('/') + 1)).is);
}
