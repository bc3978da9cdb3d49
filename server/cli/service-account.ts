import { chownSync, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { type Machine, runOrThrow } from '@/common/node/machine';
import type { ServerService } from './service-unit';

export const SERVICE_USER = 'opsbro';

/**
 * Creates the default account and the data directory if they are missing, and verifies that the
 * account can run the server. Never changes the owner of existing data.
 */
export async function prepareServiceAccount(
  machine: Machine,
  service: ServerService,
): Promise<void> {
  const { user, data, nodePath, projectDirectory } = service;
  const { uid, gid } = await ensureAccount(machine, service);
  for (const path of [nodePath, join(projectDirectory, 'dist/server/main.mjs')]) {
    const { code } = await machine.run('runuser', ['-u', user, '--', 'test', '-r', path]);
    if (code === 0) continue;
    throw new AppError(
      'FORBIDDEN',
      `User ${user} cannot read ${path}. Install Node.js and OpsBro outside a home directory, or select another account with --user.`,
    );
  }
  if (!existsSync(data)) {
    mkdirSync(dirname(data), { recursive: true });
    mkdirSync(data, { mode: 0o700 });
    chownSync(data, uid, gid);
  }
  if (statSync(data).uid !== uid) {
    throw new AppError(
      'CONFLICT',
      `${data} is not owned by ${user}. Change its owner with chown, pass its owner with --user, or select another directory with --data.`,
    );
  }
}

async function ensureAccount(
  machine: Machine,
  { user, data }: ServerService,
): Promise<{ uid: number; gid: number }> {
  const lookUp = () => machine.run('getent', ['passwd', '--', user]);
  if (user === SERVICE_USER && (await lookUp()).code !== 0) {
    const flags = ['--system', '--user-group', '--no-create-home', '--home-dir', data];
    await runOrThrow(machine, 'useradd', ...flags, '--shell', '/usr/sbin/nologin', user);
  }
  const { code, output } = await lookUp();
  if (code !== 0) {
    throw new AppError('NOT_FOUND', `User ${user} does not exist. Create it, or omit --user.`);
  }
  const [, , uid, gid] = output.split(':');
  return { uid: Number(uid), gid: Number(gid) };
}
