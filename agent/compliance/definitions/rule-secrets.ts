import { randomUUID } from 'node:crypto';
import type { Pack, PackParameter } from '@/agent/packs/pack-tree';
import { AppError } from '@/common/base/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { Missing } from '@/common/expression/values';
import {
  commandTarget,
  SECRET_COMMAND_KEYS,
  usesSecret,
  type WrittenRule,
} from '@/common/node/secret-commands';
import { downloadTarget, SECRET_DOWNLOAD_KEYS, sendsSecret } from '@/common/node/secret-downloads';
import { isSecretFile } from '@/common/packs/parameters/secret-files';
import type { CompiledParameters } from './compiled-parameters';
import { rightsSchema } from './parameter-schemas';

export type SecretPack = Pick<Pack, 'name' | 'parameters'>;

/** The parameter of each rule type that may contain a secret. */
const CONTENT_KEYS: Readonly<Record<string, string>> = {
  'file-content': 'content',
  'file-block': 'block',
  'file-line': 'line',
  generator: 'content',
};

/** A stored secret has no final line break, and OpenSSH cannot read its private key without one. */
const OPENSSH_KEY_END = '-----END OPENSSH PRIVATE KEY-----';

const MAY_OTHERS_READ = 0o004;
/** A program's output is masked where it has this many consecutive characters of a secret. */
const FRAGMENT_LENGTH = 6;

/**
 * Fills one rule's parameters. Templates see only a placeholder for a secret, which is replaced
 * afterwards, so that no condition, error or preview can depend on its value.
 */
export class RuleSecrets {
  /** The secrets that the rule refers to, whether or not this host has them. */
  readonly needed = new Set<string>();
  /** For each item of a `command` rule: where its probe receives which secret. */
  readonly probeInsertions: string[][] = [];
  readonly #pack: SecretPack;
  readonly #level: PackParameter['level'];

  /** @param level of the rule's file */
  constructor(pack: SecretPack, level: PackParameter['level']) {
    this.#pack = pack;
    this.#level = level;
  }

  /** @throws {AppError} if a secret would go where it may not */
  async fill(
    type: string,
    parameters: CompiledParameters,
    around: EvaluationContext,
  ): Promise<unknown> {
    const used = new Map<PackParameter, string>();
    const { scope } = around;
    const command = type === 'command' ? parameters.written : undefined;
    const lookup: typeof scope.lookup = (path) => {
      const secret = this.#pack.parameters.find(
        ({ name, definition }) => definition.secret && name === path.segments[0],
      );
      if (path.root !== 'parameters' || !secret) return scope.lookup(path);
      if (!acceptsSecret(type, parameters.written, secret.name)) return scope.lookup(path);
      this.needed.add(secret.name);
      if (secretValue(secret) === '') return new Missing(this.#whyUnavailable(secret));
      const id = used.get(secret) ?? randomUUID();
      used.set(secret, id);
      return placeholder(id);
    };
    const filled = await parameters.fill({
      ...around,
      scope: { lookup, origin: (path) => scope.origin(path) },
    });
    if (filled instanceof Missing) return filled;
    if (command) return this.#insertInCommand(command, Object(filled), used);
    if (used.size === 0) return filled;
    return type === 'get-url'
      ? this.#insertInDownload(parameters.written, Object(filled), used)
      : this.#insert(type, Object(filled), used);
  }

  #insertInDownload(
    written: WrittenRule | undefined,
    filled: Record<string, unknown>,
    used: ReadonlyMap<PackParameter, string>,
  ): unknown {
    const result = { ...filled };
    for (const [secret, id] of used) {
      const before = JSON.stringify(result);
      for (const key of SECRET_DOWNLOAD_KEYS.filter((each) => each in result))
        result[key] = withValue(result[key], placeholder(id), secretValue(secret));
      const after = JSON.stringify(result);
      if (after === before || after.toLowerCase().includes(id)) {
        const message = `the secret parameters.${secret.name} can only be inserted unchanged, without filters, into headers, username or password`;
        throw new AppError('INVALID', message);
      }
      this.#requireOrigin(secret, filled, String(written?.parameters.url));
    }
    return result;
  }

  #requireOrigin(
    { name, stored }: PackParameter,
    { url, checksum_url }: Record<string, unknown>,
    writtenUrl: string,
  ): void {
    const secret = `the secret ${this.#pack.name}.${name}`;
    const target = downloadTarget(String(url));
    if (stored !== undefined && !stored.files.includes(target ?? '')) {
      const message = `${secret} was not entered for ${target ?? 'this URL'}; give the URL's host as text or as a parameter, and enter it again with ${this.#command(name)}`;
      throw new AppError('FORBIDDEN', message);
    }
    // An audit requests the checksum without the allowlist, and nothing binds the host's own secret.
    const isOwnersChoice = isOwnLevel(this.#level) && downloadTarget(writtenUrl) !== undefined;
    if (stored !== undefined || checksum_url === undefined || isOwnersChoice) return;
    const message = `${secret} is set on this host, so only a local rule with a fixed host in its URL can use it with checksum_url; set sha256 instead, or store it with ${this.#command(name)}`;
    throw new AppError('FORBIDDEN', message);
  }

  #insertInCommand(
    written: WrittenRule,
    filled: Record<string, unknown>,
    used: ReadonlyMap<PackParameter, string>,
  ): unknown {
    const insertions: string[] = [];
    let result = filled;
    for (const [secret, id] of used) {
      let count = 0;
      const insert = (place: string, value: unknown): unknown => {
        if (typeof value !== 'string') return value;
        return value.replaceAll(placeholder(id), (_, at: number) => {
          count++;
          if (place !== 'stdin') insertions.push(`${place} ${at} ${secret.name}`);
          return secretValue(secret);
        });
      };
      const inserted = Object.entries(result).map(([key, value]) => {
        if (!SECRET_COMMAND_KEYS.includes(key)) return [key, value];
        if (typeof value !== 'object' || !value || Array.isArray(value))
          return [key, insert(key, value)];
        const all = Object.entries(value).map(([name, each]) => [name, insert(`$${name}`, each)]);
        return [key, Object.fromEntries(all)];
      });
      result = Object.fromEntries(inserted);
      if (count === 0 || JSON.stringify(result).toLowerCase().includes(id)) {
        const message = `the secret parameters.${secret.name} can only be inserted unchanged, without filters, into environment, stdin or probe_stdin`;
        throw new AppError('INVALID', message);
      }
      this.#requireCommand(secret, written);
    }
    this.probeInsertions.push(insertions.sort());
    return result;
  }

  #requireCommand({ name, stored }: PackParameter, written: WrittenRule): void {
    const valueFor = (wanted: string): unknown =>
      this.#pack.parameters.find((each) => each.name === wanted && !each.definition.secret)?.value;
    const target = commandTarget(written, valueFor);
    if (stored === undefined || stored.files.includes(target)) return;
    const message = `the secret ${this.#pack.name}.${name} was not entered for this command as it is now, with its input, environment and parameters; enter it again with ${this.#command(name)}`;
    throw new AppError('FORBIDDEN', message);
  }

  #insert(
    type: string,
    filled: Record<string, unknown>,
    used: ReadonlyMap<PackParameter, string>,
  ): unknown {
    const key = CONTENT_KEYS[type] ?? '';
    const result = { ...filled, permissions: privatePermissions(type, filled) };
    let content = String(filled[key]);
    for (const [secret, id] of used) {
      const pieces = content.split(placeholder(id));
      if (
        pieces.length === 1 ||
        JSON.stringify({ ...filled, [key]: pieces })
          .toLowerCase()
          .includes(id)
      ) {
        const message = `the secret parameters.${secret.name} can only be inserted unchanged, without filters, into the file's ${key}`;
        throw new AppError('INVALID', message);
      }
      content = pieces.join(secretValue(secret));
    }
    for (const secret of used.keys()) this.#requireTarget(secret, String(filled.file));
    const isCutKey = key === 'content' && content.endsWith(OPENSSH_KEY_END);
    return { ...result, [key]: isCutKey ? `${content}\n` : content };
  }

  #requireTarget({ name, stored }: PackParameter, path: string): void {
    if (stored === undefined || isSecretFile(stored.files, path)) return;
    const message = `the secret ${this.#pack.name}.${name} was entered for ${stored.files.join(', ') || 'no file'}, not for ${path}; enter it again with ${this.#command(name)}`;
    throw new AppError('FORBIDDEN', message);
  }

  #whyUnavailable({ name, value, withheld }: PackParameter): string {
    const problem =
      value === '' ? 'has not reached this node' : 'is in a pack file, which every node receives';
    return (
      withheld ??
      `the secret ${this.#pack.name}.${name} ${problem}; set it with ${this.#command(name)}`
    );
  }

  #command(name: string): string {
    return `"opsbro server packs secrets set ${this.#pack.name} ${name}"`;
  }
}

function acceptsSecret(type: string, written: WrittenRule | undefined, secret: string): boolean {
  if (written && type === 'command') return usesSecret(written, secret);
  if (written && type === 'get-url') return sendsSecret(written.parameters, secret);
  return CONTENT_KEYS[type] !== undefined;
}

/** Replaces a placeholder in a text, or in the values of a mapping. */
function withValue(value: unknown, mark: string, secret: string): unknown {
  if (typeof value === 'string') return value.split(mark).join(secret);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [key, withValue(each, mark, secret)]),
  );
}

/** No server can write to these levels. */
function isOwnLevel(level: PackParameter['level']): boolean {
  return level === 'local' || level === 'core';
}

/** Escaping, indenting or changing case alters it, so a filter cannot be skipped unnoticed. */
function placeholder(id: string): string {
  return `Secret <'"\\\n${id}`;
}

/** Rules use a secret from the server's store or from the host itself. Empty if there is none. */
function secretValue({ stored, level, value }: PackParameter): string {
  if (stored !== undefined) return stored.reveal();
  return typeof value === 'string' && isOwnLevel(level) ? value : '';
}

export function secretValues({ parameters }: SecretPack): string[] {
  return parameters
    .filter(({ definition }) => definition.secret)
    .map(secretValue)
    .filter(Boolean);
}

/** A file that is only partly managed has other readers, so its mode is not chosen for it. */
function privatePermissions(
  type: string,
  { permissions, start, match }: Record<string, unknown>,
): unknown {
  const isWhole = CONTENT_KEYS[type] === 'content' && (start ?? match) === undefined;
  if (permissions === undefined && isWhole) return '600';
  const mode = rightsSchema.permissions.safeParse(permissions).data ?? MAY_OTHERS_READ;
  if ((mode & MAY_OTHERS_READ) === 0) return permissions;
  const message =
    'a file with a secret must not be readable by all users; set permissions, such as "640", and its owner or group';
  throw new AppError('INVALID', message);
}

/** Removes what a program printed of these secrets, even if it is only a part. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  const characters = text.split('');
  for (const secret of new Set(secrets)) {
    const length = Math.min(FRAGMENT_LENGTH, secret.length);
    for (let at = 0; at + length <= text.length; at++)
      if (secret.includes(text.slice(at, at + length))) characters.fill('\0', at, at + length);
  }
  return characters.join('').replace(/\0+/g, '***');
}
