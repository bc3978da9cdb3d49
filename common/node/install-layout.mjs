// Plain JavaScript: the launcher imports this file before any package is installed.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, posix, win32 } from 'node:path';

/**
 * Distinguishes a source checkout from an installed package.
 * @param {string} directory
 * @returns {boolean}
 */
export function isSourceCheckout(directory) {
  return ['agent/main.ts', 'scripts/start.mjs'].every((file) => existsSync(join(directory, file)));
}

/**
 * The default data directory of an installed `opsbro start`.
 * @param {Readonly<Record<string, string | undefined>>} env
 * @param {NodeJS.Platform} [platform]
 * @returns {string}
 */
export function userDataDirectory(env, platform = process.platform) {
  if (platform === 'win32') {
    return win32.join(env.LOCALAPPDATA || win32.join(homedir(), 'AppData', 'Local'), 'opsbro');
  }
  // The XDG specification treats a relative path as unset.
  if (env.XDG_DATA_HOME?.startsWith('/')) return posix.join(env.XDG_DATA_HOME, 'opsbro');
  const base = platform === 'darwin' ? 'Library/Application Support' : '.local/share';
  return posix.join(env.HOME || homedir(), base, 'opsbro');
}
