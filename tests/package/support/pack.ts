import { readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TestProject } from 'vitest/node';
import { buildOnce } from './built-packages';
import { exec, temporaryDirectory } from './commands';

declare module 'vitest' {
  interface ProvidedContext {
    readonly tarball: string;
    /** The directory of everything built from this checkout. */
    readonly packages: string;
  }
}

/**
 * Global setup: runs `npm pack`, unless OPSBRO_TEST_TARBALL selects an existing tarball.
 * OPSBRO_TEST_PACKAGES names a directory that keeps the built packages for later runs.
 */
export default async function setup({ provide }: TestProject): Promise<() => void> {
  const shared = process.env.OPSBRO_TEST_PACKAGES;
  const packages = resolve(shared || temporaryDirectory());
  provide('packages', packages);
  provide('tarball', resolve(process.env.OPSBRO_TEST_TARBALL || (await pack(packages))));
  return () => {
    if (!shared) rmSync(packages, { recursive: true });
  };
}

/** @returns the tarball, which is built unless the directory has it */
export async function pack(packages: string): Promise<string> {
  const directory = await buildOnce(join(packages, 'tarball'), (draft) =>
    exec('npm', ['pack', '--loglevel=warn', '--pack-destination', draft]),
  );
  return join(directory, readdirSync(directory)[0]);
}
