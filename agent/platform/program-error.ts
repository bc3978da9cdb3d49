import { accessSync, constants, statSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * The error that starting a program from `/` would give. A wrapper script would turn it into an
 * exit code that the program itself could have returned.
 */
export function programError(program: string, searchPath: string): Error | undefined {
  const directories = program.includes('/') ? ['/'] : searchPath.split(':');
  let code = 'ENOENT';
  for (const directory of directories) {
    const path = resolve('/', directory, program);
    try {
      const isFile = statSync(path).isFile();
      code = 'EACCES';
      accessSync(path, constants.X_OK);
      if (isFile) return undefined;
    } catch {
      // A later directory may have it.
    }
  }
  return Object.assign(new Error(`spawn ${program} ${code}`), { code });
}
