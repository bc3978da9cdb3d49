import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { isSourceCheckout } from '@/common/node/install-layout.mjs';
import { consolePath } from '@/server/api/console/console-path';
import { holdsNothing } from './empty-directories';
import { readUserDataDirectory } from './env';
import type { InstalledService } from './installed-service';
import { SERVICE_DATA_DIRECTORY } from './service-unit';

/**
 * The data of `opsbro start` (`./var` in a checkout) or of the system service, preferring the one
 * whose server is running.
 * @throws {AppError} CONFLICT if both are stopped and this user could mean either
 */
export function defaultServerData(projectDirectory: string, service?: InstalledService): string {
  const isCheckout = isSourceCheckout(projectDirectory);
  const own = isCheckout ? join(projectDirectory, 'var') : readUserDataDirectory();
  if (isCheckout && !service?.commandLine.includes(join(projectDirectory, 'dist'))) return own;
  const candidates = new Set([own, service?.data ?? SERVICE_DATA_DIRECTORY]);
  // A service's directory is empty until its first start, or a restore.
  const existing = [...candidates].filter((data) =>
    data === own ? !holdsNothing(data) : existsSync(data),
  );
  const running = existing.find((data) => existsSync(consolePath(join(data, 'server'))));
  if (running !== undefined) return running;
  if (service !== undefined && existing.length > 1 && mayManage(service.data)) {
    throw new AppError(
      'CONFLICT',
      `No server is running, and there are two data directories: ${own} and ${service.data} (the service). Select one with --data.`,
    );
  }
  return existing[0] ?? service?.data ?? own;
}

function mayManage(data: string): boolean {
  const uid = process.getuid?.();
  return uid === 0 || uid === statSync(data).uid;
}
