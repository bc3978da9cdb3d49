import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { coerceParameter, parameterMismatch } from '@/common/base/parameter';
import { hashOfText } from '@/common/node/text-hash';
import {
  GLOBAL_SCOPE,
  type PackDraft,
  type PackFileChange,
  type RevisionFile,
} from '@/common/packs/pack-revision';
import type { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import {
  OVERRIDES_FILE,
  overrideRefusal,
  packOfParameters,
} from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { DeployedParameters } from './parameter-queries';
import type { StoredRevision } from './revision-store';
import { type FileSecretTools, ParameterFiles } from './secrets/file-secrets';

/**
 * Replaces the secrets of a draft with placeholders.
 * @param by if given, the values are stored, so that the result can be pushed
 * @throws {AppError} INVALID for an invalid value of a group or node
 */
export async function maskDraft(
  sql: Sql,
  tools: FileSecretTools,
  draft: PackDraft,
  by?: Actor,
): Promise<PackDraft> {
  const packs = packsOf(draft.changes.map(({ path }) => path));
  if (packs.length === 0) return draft;
  const files = await ParameterFiles.open(sql, tools, draft);
  validate(files, draft.scope, packs);
  if (by !== undefined) for (const change of draft.changes) await files.enter(change, by.user.name);
  return { ...draft, changes: draft.changes.map((change) => files.mask(change)) };
}

/** Stores the changed files that have secrets, and returns only those. */
export async function saveSecretFiles(
  sql: Sql,
  tools: FileSecretTools,
  { before, changes }: { before: StoredRevision; changes: readonly PackFileChange[] },
  by: Actor,
): Promise<RevisionFile[]> {
  if (packsOf(changes.map(({ path }) => path)).length === 0) return [];
  const { scope, number: revision } = before;
  const files = await ParameterFiles.open(sql, tools, { scope, revision, changes });
  const present = await new DeployedParameters(sql).texts(scope, revision);
  const saved: RevisionFile[] = [];
  for (const change of changes) {
    const { path } = change;
    const real = await files.save(change, by.user.name);
    if (real === undefined) continue;
    // A different quoting of the same secret is not a change.
    if (files.mask(change).text === present.get(path))
      saved.push(...before.files.filter((file) => file.path === path));
    else saved.push({ path, sha256: hashOfText(real), bytes: Buffer.byteLength(real) });
  }
  return saved;
}

/**
 * Checks the newest revision, before its transaction commits.
 * @param paths its changed files
 * @throws {AppError} INVALID for an invalid value; CONFLICT if it redirects a secret in a file
 */
export async function checkParameters(
  sql: Sql,
  tools: FileSecretTools,
  scope: string,
  paths: readonly string[],
): Promise<void> {
  const packs = packsOf(paths);
  if (packs.length === 0) return;
  const files = await ParameterFiles.open(sql, tools, { scope });
  validate(files, scope, packs);
  for (const pack of packs) await files.checkDestinations(pack);
}

function validate(files: ParameterFiles, scope: string, packs: readonly string[]): void {
  if (scope !== GLOBAL_SCOPE) return;
  for (const pack of packs)
    for (const layers of files.layers(pack)) validateOverrideValues(pack, layers);
}

function packsOf(paths: readonly string[]): string[] {
  return [...new Set(paths.flatMap((path) => packOfParameters(path) ?? []))];
}

/**
 * Checks the values for groups and nodes against the pack's definitions.
 * @throws {AppError} INVALID
 */
function validateOverrideValues(pack: string, { definitions, overrides }: LayeredParameters): void {
  function problemOf(name: string, value: unknown): string | undefined {
    const definition = definitions.get(name);
    if (definition === undefined)
      return `unknown parameter ${name}; ${didYouMean(name, [...definitions.keys()])}`;
    const expected = parameterMismatch(definition, coerceParameter(definition, value));
    return overrideRefusal(name, definition) ?? (expected && `${name}: expected ${expected}`);
  }
  // Only agents know the definitions of a pack that is installed on the hosts.
  if (definitions.size === 0) return;
  for (const { keys, values } of overrides) {
    const problem = Object.entries(values)
      .map(([name, value]) => problemOf(name, value))
      .find(Boolean);
    if (problem !== undefined)
      throw new AppError('INVALID', `${pack}/${OVERRIDES_FILE}: ${keys.join('.')}: ${problem}.`);
  }
}
