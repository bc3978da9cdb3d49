import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TestProject } from 'vitest/node';
import { exec, temporaryDirectory } from './commands';

declare module 'vitest' {
  interface ProvidedContext {
    readonly tarball: string;
  }
}

/** Global setup: runs `npm pack`, unless OPSBRO_TEST_TARBALL selects an existing tarball. */
export default async function setup({ provide }: TestProject): Promise<() => void> {
  const directory = temporaryDirectory();
  const args = ['pack', '--loglevel=warn', '--pack-destination', directory];
  // npm prints the file name last, after the banner of the `prepare` script.
  const pack = async () => join(directory, (await exec('npm', args)).split('\n').at(-1) ?? '');
  provide('tarball', resolve(process.env.OPSBRO_TEST_TARBALL || (await pack())));
  return () => rmSync(directory, { recursive: true });
}
