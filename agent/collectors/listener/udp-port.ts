import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { Closable } from '../open-resources';
import type { Intake } from './intake';
import { type ListenAddress, listenText } from './listen-address';
import { portError } from './port-error';

export interface OpenPort extends Closable {
  /** The bound address, with the actual port. */
  readonly at: ListenAddress;
}

/** UDP has no backpressure, so packets wait here while the agent is busy. */
const RECEIVE_BUFFER_BYTES = 4 * 1_048_576;

/**
 * Passes each packet to the intake.
 * @throws {Error} with a readable message if the port cannot be opened
 */
export async function openUdpPort(wanted: ListenAddress, intake: Intake): Promise<OpenPort> {
  const socket = createSocket({ type: isIP(wanted.address) === 6 ? 'udp6' : 'udp4' });
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.bind({ ...wanted, exclusive: true }, resolve);
    });
  } catch (error) {
    socket.close();
    throw portError(`UDP ${listenText(wanted)}`, error);
  }
  socket.removeAllListeners('error');
  // For example, an unsolicited error response. The socket remains usable.
  socket.on('error', () => undefined);
  socket.on('message', (bytes, { address }) => intake.packet(bytes, address));
  enlarge(() => socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES));
  socket.unref();
  const { address, port } = socket.address();
  return { at: { address, port }, close: () => socket.close() };
}

/** The system may reject or cap the size. Both are acceptable. */
function enlarge(set: () => void): void {
  try {
    set();
  } catch {
    // The buffer stays as it is.
  }
}
