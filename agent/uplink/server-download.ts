import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { authenticateServer } from './authenticate-server';
import { connectServer } from './server-link';
import { agentSocketUrl } from './server-url';

/** Requests a path below the agent endpoint. The caller reads or destroys the response. */
export type ServerDownload = (path: string) => Promise<IncomingMessage>;

const IDLE_MS_MAX = 60_000;

/**
 * Authenticates the server as the uplink does. Downloads then accept only the certificate of that
 * connection, or a trusted one if it had one. They do not use relays.
 * @param pins fingerprints of the trusted server keys
 * @throws {AppError} UNREACHABLE or UNAUTHENTICATED
 */
export async function openServerDownload(
  serverUrl: string,
  pins: readonly string[],
  clock: Clock,
): Promise<ServerDownload> {
  const socketUrl = agentSocketUrl(serverUrl);
  const link = connectServer(socketUrl, clock);
  try {
    await authenticateServer(link, pins, clock);
  } finally {
    link.close(new AppError('UNREACHABLE', 'The connection is no longer needed.'));
  }
  const { certificate } = link.channel();
  const { host, pathname } = new URL(socketUrl);
  return async (path) => {
    const socket = await connect(socketUrl, certificate);
    const options = { path: pathname + path, headers: { host }, createConnection: () => socket };
    return await new Promise((resolve, reject) => get(options, resolve).on('error', reject));
  };
}

async function connect(socketUrl: string, certificate: string | undefined): Promise<Socket> {
  const { protocol, hostname, port } = new URL(socketUrl);
  const host = hostname.replace(/^\[|\]$/g, '');
  const address = { host, timeout: IDLE_MS_MAX };
  if (protocol === 'ws:') return endWhenIdle(connectTcp({ ...address, port: Number(port || 80) }));
  const socket = endWhenIdle(
    connectTls({
      ...address,
      port: Number(port || 443),
      servername: isIP(host) === 0 ? host : '',
      minVersion: 'TLSv1.2',
      rejectUnauthorized: certificate === undefined,
    }),
  );
  await once(socket, 'secureConnect');
  if (certificate === undefined || socket.getPeerCertificate().fingerprint256 === certificate)
    return socket;
  socket.destroy();
  throw new AppError('UNAUTHENTICATED', "The server's certificate changed during the download.");
}

function endWhenIdle<Stream extends Socket>(socket: Stream): Stream {
  return socket.on('timeout', () =>
    socket.destroy(new Error(`no data for ${IDLE_MS_MAX / 1_000} s`)),
  );
}
