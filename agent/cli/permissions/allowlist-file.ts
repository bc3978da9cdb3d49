import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { type Document, isSeq, LineCounter, type YAMLSeq } from 'yaml';
import { RULE_TYPE_NAMES } from '@/agent/compliance/definitions/rule-types';
import {
  allowlistPaths,
  allowlistSchema,
  readAllowlist,
} from '@/agent/compliance/safeguards/allowlist';
import { AppError } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import { decodeTextFile } from '@/common/node/decode-text-file';
import { placeFile } from '@/common/node/place-file';

/** Edits the enforcement allowlist under each name that it has, preserving comments. */
export class AllowlistFile {
  readonly path: string;
  readonly #paths: readonly string[];
  readonly #document: Document;

  /** @throws {AppError} as `readAllowlist`, because rewriting would make an untrusted file valid */
  constructor(directory: string) {
    readAllowlist(directory);
    const paths = allowlistPaths(directory);
    [this.path] = paths;
    this.#paths = paths;
    this.#document = parseYaml(
      existsSync(this.path) ? decodeTextFile(this.path) : '',
      new LineCounter(),
    );
    if (this.#document.toJS() === null) this.#document.contents = null;
  }

  set(key: string, entries: readonly string[]): void {
    this.#document.set(key, this.#document.createNode(entries));
  }

  /** @throws {AppError} INVALID */
  add(key: string, entry: string): void {
    const list = this.#list(key);
    if (list.toJSON().includes(entry)) return;
    if (key === 'files' && !isAbsolute(entry))
      throw new AppError('INVALID', `Invalid path "${entry}". Use an absolute path.`);
    const types = ['*', 'generator', ...RULE_TYPE_NAMES];
    if (key === 'enforce' && !types.includes(entry)) {
      throw new AppError(
        'INVALID',
        `Unknown rule type "${entry}". Use one of ${types.join(', ')}.`,
      );
    }
    list.add(entry);
    const [issue] = allowlistSchema.safeParse(this.#document.toJS()).error?.issues ?? [];
    if (issue !== undefined)
      throw new AppError('INVALID', `${this.path}: ${key}: ${issue.message}.`);
  }

  /** @returns whether it was in the list */
  remove(key: string, entry: string): boolean {
    const list = this.#list(key);
    const at = list.toJSON().indexOf(entry);
    return at !== -1 && list.delete(at);
  }

  write(): void {
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o755 });
    for (const path of this.#paths) {
      const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0o644;
      placeFile(path, String(this.#document), mode & 0o777);
    }
  }

  #list(key: string): YAMLSeq {
    if (!isSeq(this.#document.get(key))) this.set(key, this.#document.toJS()?.[key] ?? []);
    return this.#document.get(key) as YAMLSeq;
  }
}
