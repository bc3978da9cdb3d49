import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

export async function build(product: 'agent' | 'server' | 'client', target: string) {
  await promisify(execFile)(process.execPath, [`scripts/build-${product}.mjs`, target]);
}

/** Builds everything but the dashboard. The checkout's own build may be missing, or running. */
export async function install(directory: string): Promise<void> {
  for (const name of ['dist', '.next']) mkdirSync(join(directory, name), { recursive: true });
  for (const name of ['package.json', 'prisma'])
    cpSync(name, join(directory, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(directory, 'node_modules'), 'junction');
  writeFileSync(join(directory, '.next/required-server-files.json'), '{"config":{}}');
  for (const product of ['agent', 'server', 'client'] as const)
    await build(product, join(directory, 'dist', product));
  keepHostMetricsOnly(join(directory, 'dist/agent/packs'));
}

/** Other packs would query this host's services, and built-in checks would alert on its load. */
function keepHostMetricsOnly(packs: string): void {
  for (const pack of readdirSync(packs)) {
    const folders = ['linux', 'system'].includes(pack) ? ['checks', 'compliance'] : [''];
    for (const folder of folders)
      rmSync(join(packs, pack, folder), { recursive: true, force: true });
  }
}
