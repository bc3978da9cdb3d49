import { posix } from 'node:path';
import type { TrackedFiles } from '../privileges/tracked-files';
import { type ConfigLine, configLines } from './config-lines';
import { type Unknown, unknown } from './finding';

export type PamType = 'auth' | 'account' | 'session';

/** One module line of pam.conf(5). */
export interface PamRule {
  readonly source: string;
  /** The action for each return value, and for `default`. */
  readonly control: ReadonlyMap<string, string>;
  readonly module: string;
  readonly options: string;
}

/** A nested list is a substack. */
export type PamStack = readonly (PamRule | PamStack)[];

const DIRECTORIES = ['/etc/pam.d', '/usr/lib/pam.d', '/usr/etc/pam.d'];
const DEPTH_MAX = 8;
const RULE = /^-?(auth|account|session|password)\s+(\[[^\]]*\]|\w+)\s+(\S+)\s*(.*)$/i;
const KEYWORDS = new Map([
  ['required', 'success=ok new_authtok_reqd=ok ignore=ignore default=bad'],
  ['requisite', 'success=ok new_authtok_reqd=ok ignore=ignore default=die'],
  ['sufficient', 'success=done new_authtok_reqd=done default=ignore'],
  ['optional', 'success=ok new_authtok_reqd=ok default=ignore'],
]);

class NotUnderstood extends Error {}

/** The rules of one type for a service, with its includes. */
export function readPamStack(
  files: TrackedFiles,
  service: string,
  type: PamType,
): PamStack | Unknown {
  const linesOf = (name: string): ConfigLine[] =>
    DIRECTORIES.map((directory) => configLines(files, posix.resolve(directory, name))).find(
      (lines) => lines.length > 0,
    ) ?? [];

  function included(name: string, source: string, depth: number): PamStack {
    const lines = linesOf(name);
    // RHEL's postlogin has only comments in some profiles.
    const exists = lines.length > 0 || files.text(posix.resolve('/etc/pam.d', name)) !== '';
    if (!exists || depth > DEPTH_MAX) throw new NotUnderstood(`${source}: cannot include ${name}`);
    return lines.flatMap((line) => entriesOf(line, depth + 1));
  }

  function entriesOf({ source, text }: ConfigLine, depth: number): PamStack {
    const [, file] = /^@include\s+(\S+)$/.exec(text) ?? [];
    if (file !== undefined) return included(file, source, depth);
    const [, ruleType, written = '', module = '', options = ''] = RULE.exec(text) ?? [];
    if (ruleType === undefined) throw new NotUnderstood(`${source}: invalid line`);
    if (ruleType.toLowerCase() !== type) return [];
    const control = written.toLowerCase();
    if (control === 'include') return included(module, source, depth);
    if (control === 'substack') return [included(module, source, depth)];
    return [{ source, control: controlOf(control, source), module, options }];
  }

  try {
    const stack = [service, 'other']
      .map((name) => linesOf(name).flatMap((line) => entriesOf(line, 0)))
      .find((entries) => entries.length > 0);
    return stack ?? unknown(`/etc/pam.d/${service}`, `no ${type} rules found`);
  } catch (error) {
    if (error instanceof NotUnderstood) return { cause: error.message };
    throw error;
  }
}

function controlOf(written: string, source: string): Map<string, string> {
  const pairs = (KEYWORDS.get(written) ?? written.slice(1, -1)).trim().split(/\s+/);
  if (!pairs.every((pair) => /^[a-z_]+=(?:ok|done|bad|die|ignore|[1-9]\d?)$/.test(pair)))
    throw new NotUnderstood(`${source}: the control ${written} is not evaluated`);
  return new Map(pairs.map((pair) => pair.split('=') as [string, string]));
}
