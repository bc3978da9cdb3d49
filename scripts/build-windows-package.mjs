// npm run build:windows-package -- --node PATH/node.exe [--out DIR]
// Builds the agent's MSI on Linux, with x86_64-w64-mingw32-gcc and wixl.
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { command } from './lib/command.mjs';
import { checkNode, installPackages, projectVersion, root } from './lib/set-up.mjs';
import { run, ScriptError, stage } from './lib/stages.mjs';
import { wixSource } from './package/wix-source.mjs';

run(async () => {
  checkNode();
  const { node = '', out } = parseArgs({
    options: {
      node: { type: 'string' },
      out: { type: 'string', default: join(root, 'dist/windows') },
    },
  }).values;
  if (!node.endsWith('.exe') || !existsSync(node)) {
    throw new ScriptError('Name a 64-bit Windows build of Node.js with --node PATH/node.exe.');
  }
  await installPackages();
  mkdirSync(out, { recursive: true });
  const work = mkdtempSync(join(tmpdir(), 'opsbro-windows-package-'));
  try {
    const payload = join(work, 'payload');
    await stage('agent', () => buildPayload(payload, node));
    await stage('msi', async (show) => {
      const file = resolve(out, `opsbro-agent-${projectVersion()}-x64.msi`);
      const source = join(work, 'agent.wxs');
      // MSI versions are numeric.
      writeFileSync(source, wixSource(payload, projectVersion().replace(/-.*/, '')));
      await command('wixl', ['--arch', 'x64', '--output', file, source], {
        cwd: payload,
        failure: 'wixl failed. On Debian, install the package wixl.',
      });
      show(file);
    });
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
});

/**
 * @param {string} payload
 * @param {string} node
 */
async function buildPayload(payload, node) {
  const agent = join(payload, 'agent');
  await command(process.execPath, ['scripts/build-agent.mjs', agent], {
    cwd: root,
    failure: 'Failed to build the agent.',
  });
  const flags = JSON.parse(readFileSync(join(agent, 'v8-flags.json'), 'utf8')).join(' ');
  await command(
    'x86_64-w64-mingw32-gcc',
    [
      ...[
        '-municode',
        '-O2',
        '-s',
        '-Wall',
        '-Werror',
        '-D__USE_MINGW_ANSI_STDIO=1',
        `-DNODE_FLAGS="${flags}"`,
      ],
      ...['-o', join(payload, 'opsbro-helper.exe'), 'agent/platform/windows/helper.c'],
      ...['-ladvapi32', '-liphlpapi', '-lshell32'],
    ],
    {
      cwd: root,
      failure: 'Failed to compile the helper. On Debian, install gcc-mingw-w64-x86-64-win32.',
    },
  );
  cpSync(node, join(payload, 'node.exe'), { dereference: true });
  cpSync(join(root, 'LICENSE'), join(payload, 'LICENSE.txt'));
  const nodeLicence = join(dirname(node), 'LICENSE');
  if (existsSync(nodeLicence)) cpSync(nodeLicence, join(payload, 'LICENSE.node.txt'));
  else console.warn('Warning: no LICENSE file was found beside node.exe, so it is not included.');
  writeFileSync(join(payload, 'opsbro.cmd'), '@"%~dp0node.exe" "%~dp0agent\\opsbro.mjs" %*\r\n');
}
