import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';

/** `sun_path` of unix(7) without its final zero; other systems have less room than Linux. */
const PATH_BYTES_MAX = process.platform === 'linux' ? 107 : 103;

/**
 * Where the agent of a data directory answers.
 * @throws {AppError} INVALID when the path is longer than a socket's may be.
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
