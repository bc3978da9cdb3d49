import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { Closable } from '../open-resources';
import type { Intake } from './intake';
import { type ListenAddress, listenText } from './listen-address';
import { portError } from './port-error';

export interface OpenPort extends Closable {
  /** As the system says it, with the port that was taken. */
  readonly at: ListenAddress;
}

/** Senders do not wait: what comes while the agent does something else lies here. */
const RECEIVE_BUFFER_BYTES = 4 * 1_048_576;

/** Hands each packet to the intake. @throws {Error} a sentence, when the port cannot be had */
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
  // Such as an answer that a packet of ours never asked for; the socket lives on.
  socket.on('error', () => undefined);
  socket.on('message', (bytes, { address }) => intake.packet(bytes, address));
  enlarge(() => socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES));
  socket.unref();
  const { address, port } = socket.address();
  return { at: { address, port }, close: () => socket.close() };
}

/** Where the system allows less, it says so or gives less; both will do. */
function enlarge(set: () => void): void {
  try {
    set();
  } catch {
    // The buffer stays as it is.
  }
}
