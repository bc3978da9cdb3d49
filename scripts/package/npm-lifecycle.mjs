import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';

/** @typedef {Readonly<Record<string, string | undefined>>} Environment */

/**
 * Whether npm is about to pack `root`. Only then does it pass the directory as the resolved source.
 * @param {string} root
 * @param {Environment} env
 */
export function isPacking(root, env) {
  return resolvesTo(env.npm_package_resolved ?? '', root);
}

/**
 * During `npm install -g <git URL>`, npm runs a nested install that inherits `-g` and replaces the
 * destination with a symlink to the temporary clone. The package would be extracted into the clone
 * and deleted with it, so this restores the empty destination directory.
 * @param {string} root
 * @param {Environment} env
 */
export function repairGlobalGitInstall(root, env) {
  const prefix = env.npm_config_global_prefix;
  if (prefix === undefined || !basename(root).startsWith('git-clone')) return;
  const target = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules/opsbro');
  if (!resolvesTo(target, root) || !lstatSync(target).isSymbolicLink()) return;
  unlinkSync(target);
  mkdirSync(target);
}

/** @param {string} path @param {string} directory */
function resolvesTo(path, directory) {
  return existsSync(path) && realpathSync(path) === realpathSync(directory);
}
