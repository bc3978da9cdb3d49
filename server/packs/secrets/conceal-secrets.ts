import { randomUUID } from 'node:crypto';
import { AppError } from '@/common/base/errors';
import type { PackDraft } from '@/common/packs/pack-revision';
import { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import { shippedPacks } from '../shipped-packs';
import { type FileSecretTools, isPlaceholder, ParameterFiles, textSecrets } from './file-secrets';
import { replacePositions, secretPositions } from './secret-positions';

/**
 * Replaces the secrets that are written in a draft with random values. A placeholder is a digest,
 * so the caller could otherwise confirm a guess of a deployed secret.
 * @returns the draft, and a warning for each file with such a secret
 * @throws {AppError} INVALID for a secret that cannot be replaced
 */
export async function concealSecrets<Draft extends PackDraft>(
  sql: Sql,
  tools: FileSecretTools,
  draft: Draft,
): Promise<{ readonly draft: Draft; readonly warnings: readonly string[] }> {
  const packs = new Set(draft.changes.flatMap(({ path }) => packOfParameters(path) ?? []));
  if (packs.size === 0) return { draft, warnings: [] };
  const drafted = await ParameterFiles.open(sql, tools, draft);
  const substitutes = new Set<unknown>();
  const warnings: string[] = [];
  const changes = draft.changes.map(({ path, text }) => {
    const pack = packOfParameters(path);
    if (pack === undefined || text === null) return { path, text };
    const isWritten = writtenIn(pack);
    const positions = secretPositions(text, drafted.layers(pack).flatMap(textSecrets))
      .filter(({ name, value }) => isWritten(name, value))
      .map((position) => ({ ...position, source: `x${randomUUID()}` }));
    for (const { source } of positions) substitutes.add(source);
    const names = [...new Set(positions.map(({ name }) => name))].join(', ');
    if (names !== '')
      warnings.push(
        `${path}: the scope rules:preview cannot compare a secret that is written in a file (${names}), so it is shown as changed.`,
      );
    return { path, text: replacePositions(text, positions) };
  });
  const concealed = await ParameterFiles.open(sql, tools, { ...draft, changes });
  for (const pack of packs) requireConcealed(pack, concealed.layers(pack), substitutes);
  return { draft: { ...draft, changes }, warnings };
}

/** YAML can also supply a value that has no position of its own, as with a merge key. */
function requireConcealed(
  pack: string,
  stacks: readonly LayeredParameters[],
  substitutes: ReadonlySet<unknown>,
): void {
  const isWritten = writtenIn(pack);
  for (const layers of stacks) {
    const values = layers.valuesWith([]);
    const name = textSecrets(layers).find((each) =>
      [values(each)].flat().some((value) => isWritten(each, value) && !substitutes.has(value)),
    );
    if (name === undefined) continue;
    const message = `The scope rules:preview cannot preview the secret ${pack}.${name} as it is written. Write its value directly under its name, without a YAML merge key or alias.`;
    throw new AppError('INVALID', message);
  }
}

/** Whether a value is neither empty, nor a placeholder, nor the default of a built-in pack. */
function writtenIn(pack: string): (name: string, value: unknown) => boolean {
  const defaults = new LayeredParameters(pack, [shippedPacks()]).valuesWith([]);
  return (name, value) => (value ?? '') !== '' && !isPlaceholder(value) && value !== defaults(name);
}
