// One `npm ci` unpacks on a single core, so each group of packages gets its own.
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { allFinished, command } from './command.mjs';
import { groupFiles } from './package-groups.mjs';

/** @typedef {import('./package-groups.mjs').Group} Group */

/** Overrides settings inherited from an outer `npm install -g` or `npm pack --dry-run`. */
const LOCAL = ['--global=false', '--location=project', '--dry-run=false'];

/**
 * Adds groups of packages to node_modules, and keeps the packages that are there. If that fails,
 * as with a registry that stores its files at other addresses, a plain `npm ci` installs everything.
 * @param {string} root
 * @param {readonly Group[]} groups
 * @param {() => void} onFallback called before `npm ci` replaces node_modules
 */
export async function installGroups(root, groups, onFallback) {
  const modules = join(root, 'node_modules');
  // Inside node_modules, which may be a file system of its own.
  const staging = join(modules, '.opsbro-install');
  rmSync(staging, { recursive: true, force: true });
  try {
    writeProjects(root, staging, groups);
    await allFinished(groups.map((group) => cleanInstall(join(staging, group))));
    for (const group of groups) merge(join(staging, group, 'node_modules'), modules);
  } catch {
    onFallback();
    await cleanInstall(root);
  }
  rmSync(staging, { recursive: true, force: true });
}

/**
 * Empties node_modules, which may be a mount point.
 * @param {string} root
 */
export function removePackages(root) {
  const modules = join(root, 'node_modules');
  for (const name of existsSync(modules) ? readdirSync(modules) : []) {
    rmSync(join(modules, name), { recursive: true, force: true });
  }
}

/**
 * @param {string} root
 * @param {string} staging
 * @param {readonly Group[]} groups
 */
function writeProjects(root, staging, groups) {
  const [manifest, lock] = ['package.json', 'package-lock.json'].map((name) =>
    JSON.parse(readFileSync(join(root, name), 'utf8')),
  );
  const registryOf = readRegistries(root);
  for (const group of groups) {
    const directory = join(staging, group);
    const files = groupFiles(group, manifest, lock, registryOf);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'package.json'), JSON.stringify(files.manifest));
    writeFileSync(join(directory, 'package-lock.json'), JSON.stringify(files.lock));
    copyFileSync(join(root, '.npmrc'), join(directory, '.npmrc'));
  }
}

/**
 * @param {string} root
 * @returns {(name: string) => string} the registry that npm is configured to use for a package
 */
function readRegistries(root) {
  const settings = JSON.parse(
    execFileSync('npm', ['config', 'list', '--json', ...LOCAL], {
      cwd: root,
      encoding: 'utf8',
      stdio: 'pipe',
    }),
  );
  return (name) => settings[`${name.split('/')[0]}:registry`] ?? settings.registry;
}

/** @param {string} directory */
function cleanInstall(directory) {
  const options = ['--no-audit', '--no-fund', '--ignore-scripts', '--include=dev', ...LOCAL];
  return command('npm', ['ci', ...options], {
    cwd: directory,
    // The build needs dev dependencies, regardless of the environment.
    env: { NODE_ENV: 'development' },
    failure: 'Failed to install dependencies (npm ci).',
  });
}

/**
 * Moves each package that `target` lacks. A package that two groups share is identical in both.
 * @param {string} source
 * @param {string} target
 */
function merge(source, target) {
  mkdirSync(target, { recursive: true });
  const present = new Set(readdirSync(target));
  for (const name of readdirSync(source)) {
    // npm's index describes only one group.
    if (name === '.package-lock.json') continue;
    if (name.startsWith('@') || name === '.bin') merge(join(source, name), join(target, name));
    else if (!present.has(name)) renameSync(join(source, name), join(target, name));
  }
}
