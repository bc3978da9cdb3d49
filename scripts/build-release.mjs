// npm run build:release -- [--node PATH]... [--windows-node PATH/node.exe] [--image ARCH]... [--out DIR]
// Builds the tarballs, the agent archives, the .deb, the .rpm, the MSI and the container images,
// and writes SHA256SUMS.
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { command } from './lib/command.mjs';
import { checkNode, root, setUp } from './lib/set-up.mjs';
import { run, ScriptError, stage } from './lib/stages.mjs';
import { packClient } from './package/client-tarball.mjs';
import { IMAGE_PLATFORMS, saveImage } from './package/image-archive.mjs';

const DEFAULT_OUT = join(root, 'dist/release');

run(async () => {
  checkNode();
  const { nodes, windowsNode, images, out } = readOptions();
  if (out === DEFAULT_OUT) rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  if (readdirSync(out).length > 0)
    throw new ScriptError(`${out} is not empty. Name an empty or new directory with --out.`);
  await npm('Linux packages', ['run', 'build:linux-packages', '--', '--out', out]);
  if (windowsNode === undefined) console.warn('  The MSI is not built without --windows-node.');
  else
    await npm('Windows package', [
      'run',
      'build:windows-package',
      '--',
      '--node',
      resolve(windowsNode),
      '--out',
      out,
    ]);
  await setUp();
  // An explicit directory leaves out the runtimes of earlier builds.
  const runtimes = [process.execPath, ...nodes].flatMap((node) => ['--node', resolve(node)]);
  await npm('agent archives', ['run', 'build:agent', '--', 'dist/agent', ...runtimes]);
  await npm('tarball', ['pack', '--pack-destination', out]);
  await stage('client tarball', () => packClient(out));
  const agent = join(root, 'dist/package/dist/agent');
  const { archive, executables } = JSON.parse(readFileSync(join(agent, 'manifest.json'), 'utf8'));
  for (const { name } of [archive, ...executables])
    copyFileSync(join(agent, name), join(out, name));
  for (const name of ['Dockerfile', 'compose.yaml'])
    copyFileSync(join(root, name), join(out, name));
  for (const architecture of images)
    await stage(`${architecture} image`, () => saveImage(out, architecture));
  const sums = readdirSync(out)
    .sort()
    .map(
      (name) =>
        `${createHash('sha256')
          .update(readFileSync(join(out, name)))
          .digest('hex')}  ${name}\n`,
    )
    .join('');
  writeFileSync(join(out, 'SHA256SUMS'), sums);
  process.stdout.write(`\n${join(out, 'SHA256SUMS')}\n${sums}`);
});

function readOptions() {
  try {
    const {
      node: nodes = [],
      'windows-node': windowsNode,
      image: images = [],
      out = DEFAULT_OUT,
    } = parseArgs({
      options: {
        node: { type: 'string', multiple: true },
        'windows-node': { type: 'string' },
        image: { type: 'string', multiple: true },
        out: { type: 'string' },
      },
    }).values;
    const missing = nodes.concat(windowsNode ?? []).find((path) => !existsSync(path));
    if (missing !== undefined) throw new Error(`${missing} does not exist.`);
    const unknown = images.find((name) => !Object.hasOwn(IMAGE_PLATFORMS, name));
    if (unknown !== undefined) throw new Error(`--image: expected x64 or arm64, found ${unknown}.`);
    return { nodes, windowsNode, images, out: resolve(out) };
  } catch (error) {
    throw new ScriptError(
      `${/** @type {Error} */ (error).message}\nUsage: npm run build:release -- [--node PATH]... [--windows-node PATH] [--image ARCH]... [--out DIR]`,
    );
  }
}

/**
 * @param {string} name
 * @param {readonly string[]} words
 */
function npm(name, words) {
  return stage(name, () =>
    command('npm', words, { cwd: root, failure: `Failed to build the ${name}.` }),
  );
}
