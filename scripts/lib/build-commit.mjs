import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** `git archive` replaces this with the commit; see .gitattributes. */
const ARCHIVED = '$Format:%H$';

/**
 * The abbreviated commit of a source tree; empty if it is unknown.
 * @param {string} root
 * @returns {string}
 */
export function buildCommit(root) {
  // Without this check, git would report the commit of an enclosing repository.
  const commit = existsSync(join(root, '.git'))
    ? spawnSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).stdout
    : ARCHIVED;
  return /^[0-9a-f]{8}/.exec(commit ?? '')?.[0] ?? '';
}
