// Packs Node.js binaries for hosts that have none.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describeElf } from './elf.mjs';
import { ScriptError } from './stages.mjs';
import { tarOf } from './tar.mjs';

/** @typedef {Map<string, Buffer>} Runtimes a tar.gz of `runtime/` by platform, such as `linux-x64` */

/** The install command and the packages install libatomic where it is missing. */
const SYSTEM_LIBRARY = /^(?:ld-|lib(?:atomic|c|m|dl|rt|pthread|gcc_s|stdc\+\+)\.)/;
const SUFFIX = '.tar.gz';

/**
 * @param {readonly string[]} paths Node.js binaries for Linux
 * @returns {Runtimes}
 */
export function packRuntimes(paths) {
  /** @type {Runtimes} */
  const runtimes = new Map();
  for (const path of paths) {
    const { platform, content, dependencies } = inspectNode(path);
    if (runtimes.has(platform))
      throw new ScriptError(
        `${path} is the second Node.js for ${platform}. Name one per platform.`,
      );
    if (dependencies.length > 0) {
      console.warn(
        `Warning: ${path} runs only on hosts that have ${dependencies.join(', ')}. Prefer a build from nodejs.org.`,
      );
    }
    const licence = nodeLicence(path);
    const files = [
      { path: 'runtime/node', content, mode: 0o755 },
      ...(licence === undefined
        ? []
        : [{ path: 'runtime/LICENSE', content: readFileSync(licence), mode: 0o644 }]),
    ];
    runtimes.set(platform, gzipSync(tarOf(files)));
  }
  return runtimes;
}

/**
 * Stores the given runtimes for later builds, and adds the running Node.js if it is portable.
 * @param {string} directory
 * @param {Runtimes} given
 * @returns {Runtimes} all stored runtimes; a given one replaces the running Node.js
 */
export function storedRuntimes(directory, given) {
  // Compression takes seconds, so it is done once per version.
  const own = join(directory, `own-${process.version}`);
  if (load(own).size === 0 && isOwnNodePortable()) save(own, packRuntimes([process.execPath]));
  save(directory, given);
  return new Map([...load(own), ...load(directory)]);
}

/** Whether the running Node.js also runs on Linux hosts that have only the system libraries. */
export function isOwnNodePortable() {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return false;
  return inspectNode(process.execPath).dependencies.length === 0;
}

/**
 * @param {string} node the binary
 * @returns {string | undefined} the licence file of its installation
 */
export function nodeLicence(node) {
  const licence = ['LICENSE', 'share/doc/nodejs/LICENSE', 'share/doc/nodejs/copyright']
    .map((path) => join(dirname(realpathSync(node)), '..', path))
    .find((path) => existsSync(path));
  if (licence === undefined)
    console.warn(`Warning: the licence file of ${node} was not found and is not included.`);
  return licence;
}

/** @param {string} path */
function inspectNode(path) {
  try {
    const content = readFileSync(path);
    const elf = describeElf(content);
    // Every build calls node::Start.
    if (elf === undefined || !content.includes('_ZN4node5Start'))
      throw new Error('not Node.js for Linux x64 or arm64');
    const dependencies = elf.libraries.filter((name) => !SYSTEM_LIBRARY.test(name));
    if (!/^(?:$|\/lib)/.test(elf.loader)) dependencies.push(elf.loader);
    return { platform: elf.platform, content, dependencies };
  } catch (error) {
    const reason =
      error instanceof RangeError ? 'the file is truncated' : /** @type {Error} */ (error).message;
    throw new ScriptError(
      `Cannot bundle ${path}: ${reason}. Name bin/node of an unpacked archive from nodejs.org.`,
    );
  }
}

/**
 * @param {string} directory
 * @param {Runtimes} runtimes
 */
function save(directory, runtimes) {
  mkdirSync(directory, { recursive: true });
  for (const [platform, content] of runtimes) {
    const path = join(directory, platform + SUFFIX);
    writeFileSync(`${path}.new`, content);
    renameSync(`${path}.new`, path);
  }
}

/**
 * @param {string} directory
 * @returns {Runtimes}
 */
function load(directory) {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return new Map(
    names
      .filter((name) => name.endsWith(SUFFIX))
      .map((name) => [name.slice(0, -SUFFIX.length), readFileSync(join(directory, name))]),
  );
}
