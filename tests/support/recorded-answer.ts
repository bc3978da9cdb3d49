import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type SmallServer, smallServer } from './small-server';

const ANSWERS = fileURLToPath(new URL('../fixtures/services/', import.meta.url));

/** The exact response of a real server, from a file under `tests/fixtures/services/`. */
export function recordedAnswer(name: string): string {
  return readFileSync(`${ANSWERS}${name}`, 'latin1');
}

/** A real socket that sends this response to any request and closes. */
export function replay(answer: string, path?: string): Promise<SmallServer> {
  return smallServer(
    (socket) => socket.once('data', () => socket.end(Buffer.from(answer, 'latin1'))),
    path,
  );
}
