import { existsSync } from 'node:fs';
import { deniesExecutableMemory } from './selinux';

/** The command of the .deb and the .rpm is a script that starts their executable. */
export const PACKAGE_COMMAND = '/usr/bin/opsbro';
export const PACKAGE_EXECUTABLE = '/usr/libexec/opsbro/opsbro';

/** Runs its arguments. `install.sh` writes it. */
export const LAUNCHER = '/usr/local/lib/opsbro/current/bin/launch';

/**
 * The words that start Node.js or the single executable in a new environment. Node.js crashes if
 * SELinux denies it executable memory, so a script decides at each start whether it may use any.
 */
export function runtimeCommand(execPath: string): string[] {
  if (execPath === PACKAGE_EXECUTABLE) return [PACKAGE_COMMAND];
  return deniesExecutableMemory() && existsSync(LAUNCHER) ? [LAUNCHER, execPath] : [execPath];
}
