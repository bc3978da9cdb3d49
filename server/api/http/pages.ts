import { existsSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import next from 'next';
import { AppError } from '@/common/base/errors';
import { setNextConfig } from './env';
import type { Handler } from './http-server';
import { sendCompressed } from './page-scripts';

export interface Pages {
  readonly handle: Handler;
  /** Receives WebSocket upgrades for Next's development tools. */
  readonly upgrades: Server;
  close(): Promise<void>;
}

/**
 * Serves the UI with Next. Next closes any WebSocket that matches its routes, so it gets a separate
 * server that never listens.
 * @param directory the directory that contains `app/` and `.next/`
 * @throws {AppError} NOT_FOUND if the UI has not been built
 */
export async function openPages(directory: string, development: boolean): Promise<Pages> {
  if (!development) takeBuiltConfiguration(directory);
  const upgrades = createServer();
  const pages = next({ dev: development, dir: directory, httpServer: upgrades });
  await pages.prepare();
  const handle = pages.getRequestHandler();
  return {
    handle: development ? handle : sendCompressed(directory, handle),
    upgrades,
    close: () => pages.close(),
  };
}

/**
 * Passes Next the configuration saved by the build. Rereading next.config.ts would load the
 * compiler, or try to download it if it is missing.
 */
function takeBuiltConfiguration(directory: string): void {
  const file = join(directory, '.next/required-server-files.json');
  if (!existsSync(file)) {
    throw new AppError(
      'NOT_FOUND',
      `The pages are not built: ${file} is missing. Run npm run build in a checkout, or reinstall OpsBro.`,
    );
  }
  const { config } = JSON.parse(readFileSync(file, 'utf8')) as { config: unknown };
  setNextConfig(JSON.stringify(config));
}
