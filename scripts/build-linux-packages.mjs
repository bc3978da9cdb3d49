// npm run build:linux-packages -- [--format deb|rpm] [--out DIR] [--release N]
// Builds agent packages that embed the running Node.js binary, for this machine's architecture.
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { command } from './lib/command.mjs';
import { isOwnNodePortable, nodeLicence } from './lib/node-runtime.mjs';
import { checkNode, installPackages, projectVersion, root } from './lib/set-up.mjs';
import { run, ScriptError, stage } from './lib/stages.mjs';
import {
  buildDeb,
  buildRpm,
  COMMAND,
  commandScript,
  DOCUMENTATION,
  EXECUTABLE,
} from './package/linux-packages.mjs';

const BUILDERS = new Map([
  ['deb', buildDeb],
  ['rpm', buildRpm],
]);

run(async () => {
  checkNode();
  const { builders, out, release } = readOptions();
  checkEmbeddableNode();
  await installPackages();
  process.umask(0o022);
  mkdirSync(out, { recursive: true });
  const work = mkdtempSync(join(tmpdir(), 'opsbro-linux-packages-'));
  try {
    const payload = await stage('executable', () => buildPayload(work));
    // Both formats sort a tilde before the final release.
    const version = projectVersion().replaceAll('-', '~');
    for (const [format, build] of builders) {
      await stage(format, async (show) =>
        show(await build({ payload, work, out, version, release })),
      );
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
});

function readOptions() {
  const { format, out, release } = parseArgs({
    options: {
      format: { type: 'string' },
      out: { type: 'string', default: join(root, 'dist/linux') },
      release: { type: 'string', default: '1' },
    },
  }).values;
  const builders = [...BUILDERS].filter(([name]) => format === undefined || name === format);
  if (builders.length === 0) throw new ScriptError(`Invalid --format "${format}". Use deb or rpm.`);
  if (!/^\d+$/.test(release))
    throw new ScriptError(`Invalid --release "${release}". Use an integer.`);
  return { builders, out: resolve(out), release };
}

function checkEmbeddableNode() {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) {
    throw new ScriptError('Agent packages can only be built on Linux x64 or arm64.');
  }
  if (!isOwnNodePortable()) {
    throw new ScriptError(
      `${process.execPath} needs shared libraries that other hosts may not have. Build with Node.js from https://nodejs.org.`,
    );
  }
}

/**
 * @param {string} work
 * @returns {Promise<string>} a directory with the files at their installed paths
 */
async function buildPayload(work) {
  const [agent, payload] = [join(work, 'agent'), join(work, 'payload')];
  /** @type {(source: string, path: string, mode: number) => void} */
  const add = (source, path, mode) => {
    cpSync(source, join(payload, path), { dereference: true });
    chmodSync(join(payload, path), mode);
  };
  add(join(root, 'LICENSE'), `${DOCUMENTATION}/copyright`, 0o644);
  const licence = nodeLicence(process.execPath);
  if (licence !== undefined) add(licence, `${DOCUMENTATION}/LICENSE.node`, 0o644);
  await command(process.execPath, ['scripts/build-executable.mjs', agent], {
    cwd: root,
    failure: 'Failed to build the executable.',
  });
  add(join(agent, `opsbro-linux-${process.arch}`), EXECUTABLE, 0o755);
  writeFileSync(join(work, 'command'), commandScript());
  add(join(work, 'command'), COMMAND, 0o755);
  return payload;
}
