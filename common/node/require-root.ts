import { AppError } from '@/common/base/errors';
import { isWindows } from './is-windows';

/** @throws {AppError} FORBIDDEN with the command to run instead */
export function requireRoot(command: string): void {
  // On Windows, the operation itself reports missing privileges.
  if (isWindows || process.getuid?.() === 0) return;
  throw new AppError('FORBIDDEN', `Only root can do this; run "sudo ${command}".`);
}
