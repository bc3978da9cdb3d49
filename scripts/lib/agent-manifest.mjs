import { createHash } from 'node:crypto';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { NODE_MIN } from './set-up.mjs';
import { TAR_END_BYTES, tarOf } from './tar.mjs';

/**
 * Downloads for enrolling hosts: `manifest.json` and the files that it lists.
 * @typedef {object} AgentManifest
 * @property {string} version
 * @property {string} nodeMin the oldest Node that a new installation uses, such as `26.0`
 * @property {Download} archive the program and its packs, tar.gz
 * @property {readonly (Download & { platform: string })[]} executables the archive plus Node.js
 * @property {readonly { path: string, sizeBytes: number, sha256: string }[]} files of the archive
 */

/**
 * @typedef {object} Download
 * @property {string} name includes a checksum prefix, so the file is immutable
 * @property {number} sizeBytes
 * @property {number} unpackedBytes
 * @property {string} sha256 hexadecimal
 */

/**
 * Packs a built agent: writes the archive and the manifest into its directory.
 * @param {string} directory
 * @param {string} version
 * @param {import('./node-runtime.mjs').Runtimes} [runtimes]
 */
export async function packAgent(directory, version, runtimes = new Map()) {
  const files = await programFiles(directory);
  const tar = tarOf(files);
  const archive = await addDownload(
    directory,
    `opsbro-agent-${version}`,
    gzipSync(tar),
    tar.length,
  );
  await writeManifest(directory, {
    version,
    nodeMin: NODE_MIN.join('.'),
    archive,
    executables: await addBundles(directory, version, tar, runtimes),
    files: files.map(({ path, content }) => ({
      path,
      sizeBytes: content.length,
      sha256: sha256(content),
    })),
  });
}

/**
 * Writes one archive of the agent and Node.js per platform. Concatenated gzip files unpack as one,
 * so the runtimes are not compressed again.
 * @param {string} directory
 * @param {string} version
 * @param {Buffer} tar the agent
 * @param {import('./node-runtime.mjs').Runtimes} runtimes
 */
function addBundles(directory, version, tar, runtimes) {
  const entries = tar.subarray(0, -TAR_END_BYTES);
  const bundles = [...runtimes].map(async ([platform, runtime]) => {
    const packed = Buffer.concat([gzipSync(entries), runtime]);
    // A gzip file ends with its uncompressed size.
    const unpackedBytes = entries.length + runtime.readUInt32LE(runtime.length - 4);
    return {
      platform,
      ...(await addDownload(directory, `opsbro-${platform}-${version}`, packed, unpackedBytes)),
    };
  });
  return Promise.all(bundles);
}

/**
 * @param {string} directory
 * @param {AgentManifest} manifest
 */
async function writeManifest(directory, manifest) {
  await writeFile(join(directory, 'manifest.json'), `${JSON.stringify(manifest)}\n`);
}

/**
 * @param {string} directory
 * @param {string} stem
 * @param {Buffer} packed
 * @param {number} unpackedBytes
 * @returns {Promise<Download>}
 */
async function addDownload(directory, stem, packed, unpackedBytes) {
  const sum = sha256(packed);
  const name = `${stem}-${sum.slice(0, 12)}.tar.gz`;
  await writeFile(join(directory, name), packed);
  return { name, sizeBytes: packed.length, unpackedBytes, sha256: sum };
}

/**
 * The files of the current build, in a deterministic order.
 * @param {string} directory
 */
async function programFiles(directory) {
  const paths = await readdir(directory, { recursive: true });
  const files = await Promise.all(
    paths.sort().map(async (path) => {
      const { isFile, mode } = await entryOf(join(directory, path));
      if (!isFile) return [];
      return [{ path, mode, content: await readFile(join(directory, path)) }];
    }),
  );
  return files.flat();
}

/** @param {string} path */
async function entryOf(path) {
  const entry = await stat(path);
  return { isFile: entry.isFile(), mode: (entry.mode & 0o100) === 0 ? 0o644 : 0o755 };
}

/** @param {Uint8Array} content */
function sha256(content) {
  return createHash('sha256').update(content).digest('hex');
}
