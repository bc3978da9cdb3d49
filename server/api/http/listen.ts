import { type AddressInfo, createServer, type Server as NetServer } from 'node:net';
import {
  DEFAULT_INSTALLATION,
  type Installation,
  listenSetting,
} from '@/common/admin/installation';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { ownerOfPort } from '@/common/node/port-owner.mjs';

/**
 * @returns the bound port, which the OS selects if `port` is 0
 * @throws {AppError} CONFLICT naming the process that uses the port; INVALID for a non-local
 *   address or a privileged port
 */
export function listen(
  server: NetServer,
  host: string,
  port: number,
  installation: Installation = DEFAULT_INSTALLATION,
): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(explained(error, host, port, installation)));
    server.listen(port, host, () => resolve((server.address() as AddressInfo).port));
  });
}

/**
 * Also binds 127.0.0.1 for the local agent, because agents refuse plaintext to non-loopback
 * addresses, even those of their own host.
 * @returns `undefined` if the listen address already includes 127.0.0.1
 */
export async function listenLocally(
  server: NetServer,
  host: string,
  port: number,
  installation?: Installation,
): Promise<NetServer | undefined> {
  if (LOOPBACK_INCLUDED.test(host)) return undefined;
  const local = createServer((socket) => server.emit('connection', socket));
  await listen(local, '127.0.0.1', port, installation);
  return local;
}

/** @throws {AppError} as `listen`, naming the variable instead of the flags */
export async function listenForHeartbeats(
  server: NetServer,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<void> {
  await listen(server, host, port).catch((error: AppError) => {
    const [problem] = error.message.split('. ');
    throw new AppError(
      error.code,
      `OPSBRO_LISTEN_HEARTBEATS: ${problem}. Stop the former tool, or change this variable.`,
    );
  });
}

const LOOPBACK_INCLUDED = /^(localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|::)$/;

function explained(error: Error, host: string, port: number, installation: Installation): AppError {
  const portSetting = listenSetting(installation, 'port');
  if (hasErrno(error, 'EADDRINUSE')) {
    const owner = ownerOfPort(port);
    const by = owner === undefined ? 'another process' : `process ${owner.pid} (${owner.name})`;
    return new AppError(
      'CONFLICT',
      `Port ${port} on ${host} is in use by ${by}. Stop it, or choose another port with ${portSetting}.`,
    );
  }
  if (hasErrno(error, 'EACCES')) {
    return new AppError(
      'INVALID',
      `Port ${port} needs root. Choose one above 1023 with ${portSetting}.`,
    );
  }
  if (hasErrno(error, 'EADDRNOTAVAIL', 'ENOTFOUND')) {
    return new AppError(
      'INVALID',
      `${host} is not an address of this host. Choose one with ${listenSetting(installation, 'host')}, such as 127.0.0.1.`,
    );
  }
  return new AppError('INVALID', `Cannot listen on ${host}, port ${port}: ${messageOf(error)}`);
}
