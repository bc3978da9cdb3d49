import { chownSync, lstatSync, mkdirSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { type Document, isMap, isSeq, LineCounter } from 'yaml';
import { messageOf } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import { hasErrno } from '@/common/node/atomic-file';
import { placeFile } from '@/common/node/place-file';
import { ConfigError } from './config-error';
import { RENAMED_SETTINGS, withCurrentNames } from './original-settings';
import { valueAt } from './setting-tree';
import { readSettings, type SettingsSource } from './settings-source';
import { readTextFile } from './text-file';

/** Edits an agent's configuration file, preserving comments and order. */
export class ConfigFile {
  readonly path: string;
  #document: Document;
  readonly #before: Stats | undefined;

  /**
   * A missing file opens as empty.
   * @throws {ConfigError} if it is unreadable, invalid YAML or a symlink
   */
  constructor(path: string) {
    this.path = path;
    this.#before = lstatSync(path, { throwIfNoEntry: false });
    if (this.#before?.isSymbolicLink() === true) {
      throw new ConfigError(`${path} is a link, which is not followed; edit its target.`);
    }
    const lines = new LineCounter();
    this.#document = parseYaml(this.#before === undefined ? '' : textOf(path), lines);
    const [error] = this.#document.errors;
    if (error !== undefined) {
      const { line } = lines.linePos(error.pos[0]);
      throw new ConfigError(`${path} line ${line}: ${error.message.split('\n')[0]}`);
    }
    const { contents } = this.#document;
    if (contents !== null && !isMap(contents)) {
      throw new ConfigError(`${path}: expected a mapping.`);
    }
  }

  /**
   * @param key such as `outbox.maxAge`
   * @returns `undefined` if it is not set
   */
  get(key: string): unknown {
    const path = (RENAMED_SETTINGS.get(key)?.key ?? key).split('.');
    return valueAt(this.#document.toJS(), key.split('.')) ?? valueAt(this.#source().values, path);
  }

  /** @throws {ConfigError} for an invalid value, which is not applied */
  set(key: string, value: unknown): void {
    const current = RENAMED_SETTINGS.get(key)?.key ?? key;
    this.#edit(() => {
      for (const other of [current, originalName(current)]) {
        const path = other.split('.');
        if (other !== key && this.#document.hasIn(path)) this.#document.deleteIn(path);
      }
      this.#document.setIn(key.split('.'), value);
    });
  }

  /** @returns whether it was not in the list before @throws {ConfigError} */
  add(name: string, word: string): boolean {
    const key = this.#writtenName(name);
    const words = this.#list(key);
    if (words.includes(word)) return false;
    this.#edit(() => this.#document.addIn(key.split('.'), word));
    return true;
  }

  /** @returns whether it was in the list @throws {ConfigError} */
  remove(name: string, word: string): boolean {
    const key = this.#writtenName(name);
    const at = this.#list(key).indexOf(word);
    if (at === -1) return false;
    this.#edit(() => this.#document.deleteIn([...key.split('.'), at]));
    return true;
  }

  /**
   * Preserves the file's permissions.
   * @throws {AppError} INVALID for a file system error
   */
  write(): void {
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 });
    const mode = (this.#before?.mode ?? 0o600) & 0o777;
    placeFile(this.path, String(this.#document), mode);
    const { uid, gid } = lstatSync(this.path);
    const owner = this.#before ?? { uid, gid };
    if (owner.uid !== uid || owner.gid !== gid) chownSync(this.path, owner.uid, owner.gid);
  }

  #source(): SettingsSource {
    return withCurrentNames({ values: this.#document.toJS() ?? {}, placeOf: () => this.path });
  }

  /** The name that the file uses for a setting. */
  #writtenName(key: string): string {
    return this.#document.has(originalName(key)) ? originalName(key) : key;
  }

  /** Also converts a string to a list. Commas separate items, except in commands and log paths. */
  #list(key: string): unknown[] {
    const found = this.#document.getIn(key.split('.'));
    if (isSeq(found)) return found.toJSON();
    const text = typeof found === 'string' ? found : '';
    const words = /^(?:exec|logs|plugins)\./.test(key)
      ? [text]
      : text.split(',').map((word) => word.trim());
    const items = words.filter((word) => word !== '');
    this.#edit(() => this.#document.setIn(key.split('.'), this.#document.createNode(items)));
    return items;
  }

  #edit(change: () => void): void {
    const before = this.#document.clone();
    try {
      change();
      readSettings(this.#source());
    } catch (cause) {
      this.#document = before;
      if (cause instanceof ConfigError) throw cause;
      // A mapping was expected.
      throw new ConfigError(`${this.path}: ${messageOf(cause)}.`, { cause });
    }
  }
}

function originalName(key: string): string {
  return [...RENAMED_SETTINGS].find(([, renamed]) => renamed.key === key)?.[0] ?? key;
}

function textOf(path: string): string {
  try {
    return readTextFile(path, 'configuration file');
  } catch (cause) {
    if (hasErrno(cause, 'EACCES', 'EPERM')) {
      throw new ConfigError(`${path} belongs to another user; run this as that user or as root.`, {
        cause,
      });
    }
    throw new ConfigError(messageOf(cause), { cause });
  }
}
