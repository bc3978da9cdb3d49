import { closeSync, constants, fstatSync, lstatSync, openSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { schemaError } from '@/agent/packs/schema-error';
import { readYaml } from '@/agent/packs/yaml-text';
import { pasteQuote } from '@/agent/platform/shell-quote';
import { SYSTEM_CONFIG_DIRECTORY } from '@/agent/platform/system-paths';
import { callHelper } from '@/agent/platform/windows/helper';
import { decodeTextBytes } from '@/common/base/decode-text';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { isWindows } from '@/common/node/is-windows';
import {
  type AuthoredCommand,
  type Change,
  type CommandChange,
  contextPrefix,
} from '../planning/change';

/** Holds the host owner's settings, which override all others. */
export const OWNER_DIRECTORY: string = SYSTEM_CONFIG_DIRECTORY;
const ALLOWLIST_FILE = 'allowlist.yaml';
const LEGACY_FILE = 'ceiling.yaml';

const words = z.array(z.string().min(1).max(4_096)).max(1_000).default([]);

export const allowlistSchema = z.strictObject({
  /** Rule types that may change this host; `*` for all. */
  enforce: words,
  /** Writable paths: a file, or everything under a directory that ends in `/`. */
  files: words,
  /** Prefixes of the commands that may run after a change; `*` for all. */
  exec: words,
});

/** The changes that any rule may make on this host. */
export type Allowlist = z.output<typeof allowlistSchema>;

/** By default, rules only audit. */
export const AUDIT_ONLY: Allowlist = { enforce: [], files: [], exec: [] };

const OTHERS_MAY_WRITE = 0o022;

/** The allowlist files that exist, or the standard path if there is none. */
export function allowlistPaths(directory: string): readonly [string, ...string[]] {
  const standard = join(directory, ALLOWLIST_FILE);
  const [first = standard, ...rest] = [standard, join(directory, LEGACY_FILE)].filter(mayExist);
  return [first, ...rest];
}

/** An inaccessible file or a broken link counts, so that reading it reports the error. */
function mayExist(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    return true;
  }
}

/**
 * Reads the enforcement allowlist. It is valid only if no other user could have written it.
 * @throws {AppError} FORBIDDEN or INVALID with the reason; nothing is allowed then
 */
export function readAllowlist(directory: string): Allowlist {
  const [path, legacy] = allowlistPaths(directory);
  const allowlist = readAllowlistFile(path);
  if (legacy === undefined || isDeepStrictEqual(allowlist, readAllowlistFile(legacy)))
    return allowlist;
  throw new AppError(
    'INVALID',
    `${path} and ${legacy} differ, so no changes are allowed. Merge them into ${ALLOWLIST_FILE} and delete ${LEGACY_FILE}.`,
  );
}

function readAllowlistFile(path: string): Allowlist {
  const text = ownText(path);
  if (text === undefined) return AUDIT_ONLY;
  let read: ReturnType<typeof readYaml>;
  try {
    read = readYaml(path, text);
  } catch (cause) {
    throw new AppError('INVALID', messageOf(cause), { cause });
  }
  const document = read.value ?? {};
  const fault = schemaError(allowlistSchema, document, read.at);
  if (fault !== undefined) throw new AppError('INVALID', fault);
  return allowlistSchema.parse(document);
}

function ownText(path: string): string | undefined {
  let fd: number;
  try {
    fd = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (cause) {
    if (hasErrno(cause, 'ENOENT')) return undefined;
    throw new AppError('INVALID', `${path} cannot be read: ${messageOf(cause)}`, { cause });
  }
  try {
    if (isWindows) {
      callHelper('check', path);
      return decodeTextBytes(readFileSync(fd), path);
    }
    const { uid, mode } = fstatSync(fd);
    const isOurs = uid === 0 || uid === process.getuid?.();
    if (isOurs && (mode & OTHERS_MAY_WRITE) === 0) return decodeTextBytes(readFileSync(fd), path);
    const message = `${path} is ignored because other users can write to it: chown root ${path} && chmod 644 ${path}`;
    throw new AppError('FORBIDDEN', message);
  } finally {
    closeSync(fd);
  }
}

/**
 * Why a change is not allowed, and how to allow it.
 * @param ruleType `undefined` for a rule's post-command
 */
export function allowlistRefusal(
  { enforce, files, exec }: Allowlist,
  change: Change,
  ruleType: string | undefined,
): string | undefined {
  if (ruleType !== undefined && !enforce.includes('*') && !enforce.includes(ruleType)) {
    return `${ruleType} is not allowed to change this host; add it to enforce in the allowlist`;
  }
  if (change.is === 'command')
    return commandRefusal({ files, exec }, change, ruleType !== undefined);
  if ('check' in change && change.isFree === true && change.check !== undefined) {
    const check = change.check.join(' ');
    if (!isListed(check, exec)) {
      return `validator ${check} is not allowed; add it to exec in the allowlist`;
    }
  }
  return pathRefusal(writtenPath(change), files);
}

/** Whether `allowCommand` resolves a refusal. */
export function isAllowlistRefusal(refusal: string): boolean {
  return refusal.endsWith(' in the allowlist');
}

/** The command that allows exactly one rule's changes, post-commands and probe. */
export function allowCommand(
  ruleType: string,
  changes: readonly Change[],
  postCommands: readonly (readonly string[])[],
  probe?: AuthoredCommand,
): string {
  const commands = [
    ...(probe === undefined ? [] : [probe]),
    ...changes.flatMap(freeCommandOf),
    ...postCommands.map((words) => ({ words })),
  ];
  const options = [
    `--rule-type ${ruleType}`,
    ...changes
      .flatMap((change) => writtenPath(change) ?? [])
      .map((path) => `--rule-path ${pasteQuote(path)}`),
    ...commands.map(commandOption),
  ];
  return allowWith(options);
}

/** The command that allows a probe, and no change. */
export function allowProbe(probe: AuthoredCommand): string {
  return allowWith([commandOption(probe)]);
}

/**
 * A user, a directory, a variable or input can make an allowed program do anything. An entry
 * therefore covers only the commands that have exactly the context that it names.
 */
export function isCommandListed(
  { exec }: Pick<Allowlist, 'exec'>,
  command: AuthoredCommand,
): boolean {
  const prefix = contextPrefix(command.context);
  const entries = exec.filter((each) => each === '*' || each.startsWith(prefix));
  return isListed(entryOf(command), entries);
}

function entryOf({ words, context }: AuthoredCommand): string {
  return contextPrefix(context) + words.join(' ');
}

function commandOption(command: AuthoredCommand): string {
  return `--rule-command ${pasteQuote(entryOf(command))}`;
}

function allowWith(options: readonly string[]): string {
  return [`${isWindows ? '' : 'sudo '}opsbro agent allow`, ...new Set(options)].join(' ');
}

function freeCommandOf(change: Change): AuthoredCommand[] {
  if (change.is === 'command' && change.isFree) return [change];
  return 'check' in change && change.isFree && change.check ? [{ words: change.check }] : [];
}

function writtenPath(change: Change): string | undefined {
  if (change.is === 'command') return change.target && belowOf(change.target);
  // Permission to write in a directory does not cover the directory itself.
  if (change.is === 'remove-tree') return belowOf(posix.dirname(change.path));
  return change.is === 'unpack' || change.is === 'tree' ? belowOf(change.path) : change.path;
}

function commandRefusal(
  { files, exec }: Pick<Allowlist, 'files' | 'exec'>,
  change: CommandChange,
  isOfRule: boolean,
): string | undefined {
  const { isFree, target } = change;
  const isKnown = isOfRule && isFree !== true;
  if (!isKnown && !isCommandListed({ exec }, change)) {
    return 'the command is not allowed; add it to exec in the allowlist';
  }
  if (target === undefined) return undefined;
  return pathRefusal(belowOf(target), files);
}

/** Distinguishes writes under the directory from a write to a file of the same name. */
function belowOf(directory: string): string {
  return directory === '/' ? '/' : `${directory}/`;
}

function pathRefusal(path: string | undefined, files: readonly string[]): string | undefined {
  if (path === undefined || files.some((each) => isBelow(path, each))) return undefined;
  return `changes to ${path} are not allowed; add it to files in the allowlist`;
}

function isBelow(path: string, allowed: string): boolean {
  return path === allowed || (allowed.endsWith('/') && path.startsWith(allowed));
}

function isListed(command: string, allowed: readonly string[]): boolean {
  return allowed.some((each) => each === '*' || command === each || command.startsWith(`${each} `));
}
