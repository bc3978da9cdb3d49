import { join } from 'node:path';

/** The size of `sun_path` in unix(7), excluding the NUL. It is smaller outside Linux. */
export const SOCKET_PATH_BYTES_MAX = process.platform === 'linux' ? 107 : 103;

/**
 * The path of the local console socket.
 * @param directory the server's data directory
 */
export function consolePath(directory: string): string {
  return join(directory, 'control.sock');
}
