import { realpathSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { isSea } from 'node:sea';
import type { ProgramStart } from './service-definition';

/**
 * The paths that started this process. Symlinks such as `/usr/local/lib/opsbro/current` or
 * `/usr/bin/node` are not resolved, so the paths survive upgrades of OpsBro and Node.
 */
export function programStart(): ProgramStart {
  const { argv0, execPath, argv } = process;
  const isSame = isAbsolute(argv0) && realpathSync(argv0) === realpathSync(execPath);
  return {
    execPath: isSame ? argv0 : execPath,
    script: isSea() ? undefined : resolve(argv[1] ?? ''),
  };
}
