import { createSocket } from 'node:dgram';
import { once } from 'node:events';

const SECONDS_FROM_1900_TO_1970 = 2_208_988_800;

/** Answers SNTP requests (RFC 4330) with this machine's time, so that a guest's clock is synchronized. */
export async function startTimeServer(address: string): Promise<AsyncDisposable> {
  const socket = createSocket('udp4', (request, sender) => {
    if (request.length < 48) return;
    const seconds = Date.now() / 1_000 + SECONDS_FROM_1900_TO_1970;
    const now = Buffer.alloc(8);
    now.writeUInt32BE(Math.floor(seconds) % 2 ** 32);
    now.writeUInt32BE(Math.floor((seconds % 1) * 2 ** 32), 4);
    // Version 4, server mode, stratum 1. Then: last set, request sent, received and answered.
    const header = Buffer.concat([Buffer.from([0b00_100_100, 1]), Buffer.alloc(14)]);
    const response = Buffer.concat([header, now, request.subarray(40, 48), now, now]);
    socket.send(response, sender.port, sender.address);
  }).bind(123, address);
  await once(socket, 'listening');
  return socket;
}
