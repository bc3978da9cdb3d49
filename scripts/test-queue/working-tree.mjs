// Reads the checkout through git.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fingerprint } from '../lib/fingerprint.mjs';
import { ScriptError } from '../lib/stages.mjs';

/**
 * Files that differ from a commit, including new and deleted ones.
 * @param {string} root
 * @param {string | undefined} since default: where this branch left its upstream, or else main
 * @returns {string[]}
 */
export function changedFiles(root, since) {
  const base = (since === undefined ? ['@{upstream}', 'main', 'HEAD'] : [since])
    .map((name) => git(root, ['merge-base', '--end-of-options', name, 'HEAD']))
    .find(({ status }) => status === 0)
    ?.stdout.trim();
  if (base === undefined) {
    throw new ScriptError(
      `Cannot find the commit "${since ?? 'HEAD'}" in ${root}. Use --since with a branch or commit, such as HEAD~1.`,
    );
  }
  return [
    ...paths(root, ['diff', '-z', '--name-only', '--no-renames', base, '--']),
    ...paths(root, ['ls-files', '-z', '--others', '--exclude-standard']),
  ];
}

/**
 * @param {string} root
 * @returns {Map<string, string>} the text of every source and test file
 */
export function readSources(root) {
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  return new Map(
    paths(root, [...listing, '*.ts', '*.tsx', '*.mjs'])
      .filter((path) => existsSync(join(root, path)))
      .map((path) => [path, readFileSync(join(root, path), 'utf8')]),
  );
}

/**
 * Covers what decides the result of a run: the files, the Node.js version and the user.
 * @param {string} root
 * @returns {string}
 */
export function checkoutFingerprint(root) {
  const changed = changedFiles(root, 'HEAD');
  const tree = git(root, ['rev-parse', 'HEAD^{tree}']).stdout.trim();
  return [tree, fingerprint(root, changed), process.getuid?.(), ...changed].join(' ');
}

/** @type {(root: string, args: readonly string[]) => string[]} */
function paths(root, args) {
  const { status, stdout, stderr } = git(root, args);
  if (status !== 0) throw new ScriptError(`git ${args[0]} failed in ${root}: ${stderr}`);
  return stdout.split('\0').filter(Boolean);
}

/**
 * @param {string} root
 * @param {readonly string[]} args
 */
function git(root, args) {
  return spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 });
}
