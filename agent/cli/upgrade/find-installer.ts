import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { LAUNCHER, PACKAGE_COMMAND, PACKAGE_EXECUTABLE } from '@/agent/platform/own-command';
import { AppError } from '@/common/base/errors';
import type { Machine } from '@/common/node/machine';
import { COMMAND, PROGRAM } from '../service/installation';
import type { ProgramStart } from '../service/service-definition';
import type { Installer } from './installer';
import { packageInstaller } from './package-installer';
import { scriptInstaller } from './script-installer';

/**
 * Determines how this program was installed.
 * @param unit the text of the agent's systemd unit
 * @throws {AppError} for any installation but the agent's own, so a server is never replaced
 */
export async function findInstaller(
  machine: Machine,
  { execPath, script }: ProgramStart,
  unit: string,
): Promise<Installer> {
  const program = realpathSync(script ?? execPath);
  const line = /^ExecStart=(.*)$/m.exec(unit)?.[1] ?? '';
  const words = line.split(' ').filter((word) => word !== LAUNCHER);
  const command = program === PACKAGE_EXECUTABLE ? PACKAGE_COMMAND : program;
  const requireService = () => {
    if (words.some((word) => resolved(word) === command)) return;
    throw new AppError(
      'CONFLICT',
      `The agent service does not run ${program}. Upgrade with the program that it runs.`,
    );
  };
  if (isInCurrent(program)) {
    requireService();
    if (!isInCurrent(resolved(COMMAND))) {
      throw new AppError(
        'CONFLICT',
        `${COMMAND} does not belong to this agent and may be the server's. Run the install command again.`,
      );
    }
    // The service's path may be a link that survives upgrades of Node.js. A quoted one is not parsed.
    const node = words[0]?.startsWith('/') ? words[0] : execPath;
    return scriptInstaller(machine, isInCurrent(resolved(node)) ? undefined : node, hostPlatform());
  }
  const installer =
    command === PACKAGE_COMMAND ? await packageInstaller(machine, hostPlatform()) : undefined;
  if (installer === undefined) throw new AppError('INVALID', unsupported(program));
  requireService();
  return installer;
}

function unsupported(program: string): string {
  return program.includes('/node_modules/')
    ? 'This agent was installed with npm, in the package that includes the server. Upgrade it with npm.'
    : `${program} is a source checkout or a manual installation. Only agents from the install command, a .deb or an .rpm can upgrade themselves.`;
}

function resolved(path: string): string {
  return path.startsWith('/') && existsSync(path) ? realpathSync(path) : path;
}

function isInCurrent(realPath: string): boolean {
  return realPath.startsWith(`${resolved(`${PROGRAM}/current`)}/`);
}

/** As the build names it. */
function hostPlatform(): string {
  const isMusl = readFileSync('/proc/self/maps', 'utf8').includes('/ld-musl-');
  return `linux-${process.arch}${isMusl ? '-musl' : ''}`;
}
