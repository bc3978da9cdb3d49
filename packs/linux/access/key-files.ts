import { posix } from 'node:path';
import {
  type AuthorizedKey,
  expandKeyPath,
  isKeyLine,
  parseAuthorizedKey,
} from '@/agent/collectors/service/authorized-key';
import { expandKeyFiles } from '@/agent/collectors/service/sshd-effective';
import type { AccessGap, GapCause } from '@/common/fleet/host-account';
import type { AccessSources } from './access-sources';
import { isDirectoryMode } from './file-type';
import type { LocalUser } from './local-users';
import { hasLoginShell } from './login-shell';

export interface KeyLine extends AuthorizedKey {
  /** `path:line` */
  readonly source: string;
}

export interface KeyFile {
  readonly written: string;
  /** Without symbolic links. */
  readonly path: string;
  readonly isFromWildcard: boolean;
  readonly keys: readonly KeyLine[];
}

export interface KeyFiles {
  /** Those with keys, in the order in which sshd tries them. */
  readonly found: readonly KeyFile[];
  readonly gaps: readonly GapCause[];
}

/** A user can fill a directory that a wildcard selects. */
const FILES_MAX = 500;

/** Reads authorized_keys files, which their users control, without touching network file systems. */
export async function readKeyFiles(
  sources: AccessSources,
  user: LocalUser,
  patterns: readonly string[],
): Promise<KeyFiles> {
  const { host, files, paths } = sources;
  const gaps: GapCause[] = [];
  const local = (written: string): string | undefined => {
    const path = paths.resolve(written);
    if (path === undefined)
      gaps.push({ gap: 'network-home', text: `${written}: on a network file system` });
    return path;
  };
  const names = async (directory: string): Promise<string[]> => {
    const path = local(directory);
    return path === undefined ? [] : files.paths(path).map((each) => posix.basename(each));
  };
  const all = await expandKeyFiles(patterns, user, { names });
  if (all.length > FILES_MAX) gaps.push(gapOf('unreadable', user.home, 'too many key files'));
  const literal = new Set(patterns.map((pattern) => expandKeyPath(pattern, user)));
  const found = all.slice(0, FILES_MAX).flatMap((written) => {
    const path = local(written);
    if (path === undefined) return [];
    const exists = host.exists(path);
    if (exists || hasLoginShell(user)) files.track(path);
    const keys = exists ? keysOf(sources, path, gaps) : [];
    return keys.length === 0 ? [] : { written, path, isFromWildcard: !literal.has(written), keys };
  });
  return { found, gaps };
}

function keysOf({ host }: AccessSources, path: string, gaps: GapCause[]): KeyLine[] {
  const text = (host.tryUntrustedText ?? host.tryText)(path);
  if (text === undefined) {
    const isDirectory = isDirectoryMode(host.mode?.(path) ?? 0);
    if (!isDirectory && host.sizeBytes(path) !== 0)
      gaps.push(gapOf('unreadable', path, 'cannot be read'));
    return [];
  }
  return parseKeys(path, text, gaps);
}

function parseKeys(path: string, text: string, gaps: GapCause[]): KeyLine[] {
  const keys: KeyLine[] = [];
  const problems = new Map<AccessGap, GapCause>();
  const report = (gap: AccessGap, source: string, problem: string): void => {
    if (!problems.has(gap)) problems.set(gap, gapOf(gap, source, problem));
  };
  for (const [at, line] of text.split('\n').entries()) {
    const [key, source] = [parseAuthorizedKey(line), `${path}:${at + 1}`];
    if (key !== undefined) keys.push({ ...key, source });
    else if (isKeyLine(line)) report('unreadable', source, 'not a known key format');
    if (key?.options.includes('cert-authority'))
      report('certificates', source, 'cert-authority is set');
  }
  gaps.push(...problems.values());
  return keys;
}

function gapOf(gap: AccessGap, source: string, problem: string): GapCause {
  return { gap, text: `${source}: ${problem}` };
}
