import { AppError } from '@/common/base/errors';
import { hashOfText } from '@/common/node/text-hash';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, type PackFileChange } from '@/common/packs/pack-revision';
import { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import { SECRET_PLACEHOLDER } from '@/common/packs/parameters/pack-secret';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import { changedTargets, destinationOf } from '@/common/packs/parameters/secret-destination';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { BoundSecret, SecretStore } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import { DeployedParameters } from '../parameter-queries';
import { saveMaskedText } from '../revision-store';
import { shippedPacks } from '../shipped-packs';
import { bindingOf, listPackSecrets, type StoredSecret } from './secret-assignment';
import { replacePositions, type SecretPosition, secretPositions } from './secret-positions';
import { findActiveRevisions } from './secret-queries';

/** One row per value, with its placeholder as the scope. */
const VALUE_OWNER_PREFIX = 'pack-value:';

export interface FileSecretTools {
  readonly secrets: SecretStore;
  readonly cipher: SecretCipher;
}

/**
 * The parameter files of one scope, in which secrets may be written. Nodes receive these files
 * whole, but the server stores and shows placeholders.
 */
export class ParameterFiles {
  readonly #sql: Sql;
  readonly #tools: FileSecretTools;
  /** The level lists that these files are part of, one for each revision of the other scopes. */
  readonly #stacks: readonly (readonly PackTexts[])[];

  private constructor(sql: Sql, tools: FileSecretTools, stacks: readonly (readonly PackTexts[])[]) {
    this.#sql = sql;
    this.#tools = tools;
    this.#stacks = stacks;
  }

  /** @param revision the revision that the changes apply to; by default the newest */
  static async open(
    sql: Sql,
    tools: FileSecretTools,
    {
      scope,
      changes = [],
      revision,
    }: { scope: string; changes?: readonly PackFileChange[]; revision?: number },
  ): Promise<ParameterFiles> {
    const deployed = new DeployedParameters(sql);
    const own = new Map(await deployed.texts(scope, revision));
    for (const { path, text } of changes) own.set(path, text ?? '');
    const isGlobal = scope === GLOBAL_SCOPE;
    const stacks: PackTexts[][] = [];
    for (const other of await findActiveRevisions(sql)) {
      if ((other.scope === GLOBAL_SCOPE) === isGlobal) continue;
      const texts = await deployed.texts(other.scope, other.number);
      stacks.push(isGlobal ? [own, texts] : [texts, own]);
    }
    if (isGlobal || stacks.length === 0) stacks.unshift([own]);
    return new ParameterFiles(sql, tools, stacks);
  }

  /** A pack's parameters in each combination with another scope. */
  layers(pack: string): LayeredParameters[] {
    return this.#stacks.map((stack) => new LayeredParameters(pack, [shippedPacks(), ...stack]));
  }

  /** Replaces secrets with placeholders, without storing them. */
  mask({ path, text }: PackFileChange): PackFileChange {
    const masked = this.#positions({ path, text }).map((each) => ({
      ...each,
      source: this.#placeholder(each.value),
    }));
    return { path, text: text && replacePositions(text, masked) };
  }

  /** Stores the values written in a file, and allows each for the destinations that it now has. */
  async enter(file: PackFileChange, author: string): Promise<void> {
    const pack = packOfParameters(file.path) ?? '';
    for (const { name, value } of this.#positions(file).filter(
      (each) => !isPlaceholder(each.value),
    )) {
      const scope = this.#placeholder(value);
      const destinations = this.#uses(pack)
        .filter((use) => use.name === name && use.placeholder === scope)
        .map(({ layers, values }) => destinationOf(name, layers.definitions, values));
      const before = (await this.#stored(pack))(name, scope)?.destinations ?? [];
      const secret = {
        owner: VALUE_OWNER_PREFIX + pack,
        name,
        scope,
        binding: bindingOf([...before, ...destinations]),
      };
      await this.#tools.secrets.put(this.#sql, secret, JSON.stringify(value), author);
    }
  }

  /**
   * Stores a file that has secrets, under the hash of its real text.
   * @returns the real text; undefined for a file without secrets
   * @throws {AppError} INVALID for a placeholder that this server did not issue for the parameter
   */
  async save(file: PackFileChange, author: string): Promise<string | undefined> {
    if (file.text === null || packOfParameters(file.path) === undefined) return undefined;
    const real = await this.#unmask(file.path, file.text);
    const masked = this.mask(file).text ?? '';
    if (masked === real) return undefined;
    await this.enter(file, author);
    const sha256 = hashOfText(real);
    await this.#tools.secrets.put(this.#sql, textKey(sha256), real, author);
    await saveMaskedText(this.#sql, sha256, masked);
    return real;
  }

  /**
   * Any agent uses a secret in a file as it is, so a change that redirects one must be rejected.
   * @throws {AppError} CONFLICT with the fix
   */
  async checkDestinations(pack: string): Promise<void> {
    const stored = await this.#stored(pack);
    for (const { name, placeholder, layers, values } of this.#uses(pack)) {
      const changed = changedTargets(stored(name, placeholder)?.destinations ?? [], values);
      if (layers.exposed.has(name))
        throw new AppError(
          'CONFLICT',
          `${pack}.${name} is a secret. Add "secret: true" to its definition.`,
        );
      if (changed.length === 0) continue;
      throw new AppError(
        'CONFLICT',
        `The secret ${pack}.${name} in parameters.yaml was entered for a different value of ${changed.join(' and ')}. Write the secret again in this change, or store it with "opsbro server packs secrets set" and remove it from the file.`,
      );
    }
  }

  async #unmask(path: string, text: string): Promise<string> {
    const stored = await this.#stored(packOfParameters(path) ?? '');
    const placeholders = this.#positions({ path, text }).filter(({ value }) =>
      isPlaceholder(value),
    );
    const revealed = placeholders.map(async (position) => {
      const secret = stored(position.name, String(position.value));
      const found = secret && (await this.#tools.secrets.reveal(this.#sql, secret));
      // An alias could copy the value to a parameter that is shown.
      if (found?.status === 'ok' && !position.isShared) return { ...position, source: found.value };
      return { ...position, source: String(position.value) };
    });
    const real = replacePositions(text, await Promise.all(revealed));
    const line = real
      .split(/\r?\n/)
      .findIndex((each) => hasPlaceholder(each.replace(/(?:^|\s)#.*/, '')));
    if (line < 0) return real;
    throw new AppError(
      'INVALID',
      `${path}:${line + 1}: a <secret:…> placeholder is valid only for its original parameter and server, and without a YAML anchor. Replace it with the value.`,
    );
  }

  #positions({ path, text }: PackFileChange): SecretPosition[] {
    const pack = packOfParameters(path);
    if (pack === undefined || text === null) return [];
    const defaults = new LayeredParameters(pack, [shippedPacks()]).valuesWith([]);
    return secretPositions(text, this.layers(pack).flatMap(textSecrets)).filter(
      ({ name, value }) => value !== defaults(name),
    );
  }

  /** Each secret in effect, with every set of values that it can be used with. */
  #uses(pack: string): SecretUse[] {
    const defaults = new LayeredParameters(pack, [shippedPacks()]).valuesWith([]);
    return this.layers(pack).flatMap((layers) => {
      const base = layers.valuesWith([]);
      const variants = [base, ...layers.overrides.map((one) => layers.valuesWith([one]))];
      return textSecrets(layers).flatMap((name) =>
        [base(name) ?? '']
          .flat()
          .filter((value) => value !== '' && value !== defaults(name))
          .flatMap((value) =>
            variants.map((values) => ({
              name,
              layers,
              values,
              placeholder: this.#placeholder(value),
            })),
          ),
      );
    });
  }

  #placeholder(value: unknown): string {
    return isPlaceholder(value)
      ? value
      : `<secret:${this.#tools.cipher.digest(JSON.stringify(value)).slice(0, 24)}>`;
  }

  async #stored(
    pack: string,
  ): Promise<(name: string, placeholder: string) => StoredSecret | undefined> {
    const all = await listPackSecrets(this.#sql, VALUE_OWNER_PREFIX);
    return (name, placeholder) =>
      all.find((each) => each.pack === pack && each.name === name && each.scope === placeholder);
  }
}

interface SecretUse {
  readonly name: string;
  readonly placeholder: string;
  readonly layers: LayeredParameters;
  readonly values: (name: string) => unknown;
}

/**
 * A file's real text, for an agent.
 * @throws {AppError} CONFLICT if it cannot be decrypted
 */
export async function revealText(
  sql: Sql,
  secrets: SecretStore,
  sha256: string,
  stored: string,
): Promise<string> {
  if (!hasPlaceholder(stored)) return stored;
  const found = await secrets.reveal(sql, textKey(sha256));
  if (found.status === 'unreadable') throw new AppError('CONFLICT', found.reason);
  return found.status === 'ok' ? found.value : stored;
}

/** The secrets in the newest files, each with the scope of its file. */
export async function listFileSecrets(sql: Sql): Promise<StoredSecret[]> {
  const stored = await listPackSecrets(sql, VALUE_OWNER_PREFIX);
  if (stored.length === 0) return [];
  const found: StoredSecret[] = [];
  for (const scope of new Set((await findActiveRevisions(sql)).map((each) => each.scope))) {
    for (const [path, text] of await new DeployedParameters(sql).texts(scope)) {
      const written = stored
        .filter(({ pack }) => pack === packOfParameters(path))
        .filter((secret) => secretPositions(text, [secret.name])[0]?.value === secret.scope);
      found.push(...written.map((secret) => ({ ...secret, scope })));
    }
  }
  return found;
}

function textKey(sha256: string): BoundSecret {
  return { owner: 'pack-text', name: sha256, scope: '', binding: '' };
}

/** A placeholder is not a valid number or Boolean. */
export function textSecrets({ secrets, definitions }: LayeredParameters): string[] {
  return secrets.filter((name) => definitions.get(name)?.type.startsWith('string'));
}

function hasPlaceholder(text: string): boolean {
  return text.search(SECRET_PLACEHOLDER) >= 0;
}

export function isPlaceholder(value: unknown): value is string {
  return typeof value === 'string' && value.match(SECRET_PLACEHOLDER)?.[0] === value;
}
