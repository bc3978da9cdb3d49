import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isSourceCheckout } from '@/common/node/install-layout.mjs';
import { consolePath } from '@/server/api/console/console-path';
import { readUserDataDirectory } from './env';
import { SERVICE_DATA_DIRECTORY } from './service-unit';

/**
 * `./var` in a checkout. An installed package uses the data of `opsbro start` or of the system
 * service, and prefers the one whose server is running.
 */
export function defaultServerData(projectDirectory: string): string {
  if (isSourceCheckout(projectDirectory)) return join(projectDirectory, 'var');
  const user = readUserDataDirectory();
  const existing = [user, SERVICE_DATA_DIRECTORY].filter((data) => existsSync(data));
  const running = existing.find((data) => existsSync(consolePath(join(data, 'server'))));
  return running ?? existing[0] ?? user;
}
