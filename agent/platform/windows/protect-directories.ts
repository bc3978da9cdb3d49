import { mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { SYSTEM_CONFIG_DIRECTORY, SYSTEM_DATA_DIRECTORY } from '../system-paths';
import { callHelper } from './helper';

/**
 * File modes have no effect on Windows, so an ACL on the directory protects keys and settings.
 * @throws {AppError} INVALID if another user owns the directory
 */
export function protectDirectories(dataDirectory: string): void {
  const path = resolve(dataDirectory);
  if (path === SYSTEM_DATA_DIRECTORY) callHelper('protect', SYSTEM_CONFIG_DIRECTORY);
  else if (dirname(path) !== dirname(dirname(path))) mkdirSync(dirname(path), { recursive: true });
  callHelper('protect', path);
}
