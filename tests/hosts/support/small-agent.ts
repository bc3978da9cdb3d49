import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '@/common/base/version';
import { packAgent } from '@/scripts/lib/agent-manifest.mjs';
import { storedRuntimes } from '@/scripts/lib/node-runtime.mjs';
import { root } from '@/scripts/lib/set-up.mjs';
import { copyPacks } from '../../agent/cli/copy-packs';
import { must } from './run';

const BUILT = join(root, 'dist/agent');
const PROGRAM = ['opsbro.mjs', 'chunks', 'v8-flags.json'];
/** The agent recognises its directory of packs by `system`. */
const PARTS = ['system/collectors/memory.mjs', 'system/checks/collectors.yaml'];

/**
 * Copies the built agent with only one collector and one check.
 * @param parts further files of the built-in packs
 */
export async function copySmallAgent(
  directory: string,
  parts: readonly string[] = [],
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await must('cp', '-a', ...PROGRAM.map((name) => join(BUILT, name)), directory);
  copyPacks(directory, [...PARTS, ...parts]);
}

/** As `copySmallAgent`, with the downloads that a server or `opsbro deploy` distributes. */
export async function buildSmallAgent(directory: string): Promise<void> {
  await copySmallAgent(directory);
  await packWithNode(directory, VERSION);
  copyFileSync(join(BUILT, 'install.sh'), join(directory, 'install.sh'));
}

/** Adds the archive and the bundles, which reuse the compressed Node.js of the build. */
export function packWithNode(directory: string, version: string): Promise<void> {
  return packAgent(directory, version, storedRuntimes(join(root, 'dist/runtimes'), new Map()));
}
