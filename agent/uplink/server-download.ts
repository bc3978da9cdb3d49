import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { authenticateServer } from './authenticate-server';
import { connectServer } from './server-link';
import { agentSocketUrl, connectTcp } from './server-url';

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
  const { protocol, hostname } = new URL(socketUrl);
  if (protocol === 'ws:') return withIdleLimit(connectTcp(socketUrl));
  const host = hostname.replace(/^\[|\]$/g, '');
  const socket = withIdleLimit(
    connectTls({
      socket: connectTcp(socketUrl),
      host,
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

function withIdleLimit<Stream extends Socket>(socket: Stream): Stream {
  return socket.setTimeout(IDLE_MS_MAX, () =>
    socket.destroy(new Error(`no data for ${IDLE_MS_MAX / 1_000} s`)),
  );
}
