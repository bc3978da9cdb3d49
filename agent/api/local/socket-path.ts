import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';

/**
 * The size of `sun_path` in unix(7), excluding the NUL. It is smaller on other systems than on
 * Linux.
 */
const PATH_BYTES_MAX = process.platform === 'linux' ? 107 : 103;

/**
 * The agent's socket path for a data directory.
 * @throws {AppError} INVALID if the path is too long for a socket
 */
export function socketPath(dataDirectory: string): string {
  // This file names the pipe; see windows-pipe.ts.
  if (isWindows) return join(dataDirectory, 'opsbro.pipe');
  const path = join(dataDirectory, 'opsbro.sock');
  const sizeBytes = Buffer.byteLength(path);
  if (sizeBytes <= PATH_BYTES_MAX) return path;
  throw new AppError(
    'INVALID',
    `The agent socket path ${path} is ${sizeBytes} bytes long (maximum ${PATH_BYTES_MAX}); choose a shorter data directory with --data.`,
  );
}
