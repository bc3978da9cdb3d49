import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

// Below the range from which the kernel assigns ports to other processes.
const FIRST = 12_000;
const COUNT = 3_000;
const ATTEMPTS_MAX = 100;

const reservations: Server[] = [];

/**
 * Returns a loopback port that stays available while its server is stopped for an upgrade. A
 * listener on a second port reserves it against other test files until `releasePorts` or the exit.
 */
export async function reservePort(): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const port = FIRST + randomInt(COUNT);
    const reservation = await listen(port + COUNT);
    if (reservation) reservations.push(reservation);
    const probe = reservation && (await listen(port));
    if (probe === undefined) continue;
    await once(probe.close(), 'close');
    return port;
  }
  throw new Error(`No free port from ${FIRST} to ${FIRST + COUNT - 1}.`);
}

export function releasePorts(): void {
  for (const reservation of reservations.splice(0)) reservation.close();
}

function listen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1').unref();
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  );
}
