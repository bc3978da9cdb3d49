import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const KEEP_RULES = new URL('./keep-rules.ts', import.meta.url);

/**
 * Bundles `keep-rules.ts` into a program that can be traced and killed.
 * @returns its path
 */
export async function buildRuleKeeper(directory: string, source = KEEP_RULES): Promise<string> {
  const outfile = join(directory, 'keep-rules.mjs');
  await build({
    entryPoints: [fileURLToPath(source)],
    ...{
      outfile,
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'esm',
      logLevel: 'silent',
    },
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
  });
  return outfile;
}
