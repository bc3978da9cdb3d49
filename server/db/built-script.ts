import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/**
 * Locates a worker or child process script next to the built server, or bundles it on demand when
 * running from source.
 * @param source such as `server/db/pglite-worker.ts`; also built by `scripts/build-server.mjs`
 */
export async function builtScript(source: string): Promise<URL> {
  const name = basename(source, '.ts');
  if (!import.meta.url.endsWith('.ts')) return new URL(`./${name}.mjs`, import.meta.url);
  const known = bundled.get(source) ?? bundle(source, name);
  bundled.set(source, known);
  return await known;
}

const bundled = new Map<string, Promise<URL>>();

const ROOT = new URL('../../', import.meta.url);

/** Loading the TypeScript loader would take a second in each thread. */
async function bundle(source: string, name: string): Promise<URL> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(source, ROOT))],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    write: false,
  });
  const text = outputFiles[0]?.text ?? '';
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const folder = fileURLToPath(new URL('node_modules/.cache/opsbro', ROOT));
  const path = join(folder, `${name}-${hash}.mjs`);
  mkdirSync(folder, { recursive: true });
  const draft = `${path}.${randomUUID()}`;
  writeFileSync(draft, text);
  renameSync(draft, path);
  return pathToFileURL(path);
}
