import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { exchange } from '@/agent/collectors/network/exchange';
import { withControlSocket } from './control-socket';
import type { SupervisedProgram } from './supervised-program';

/**
 * An AMP message has a byte with the version and the number of fields, and then each field after
 * its 32-bit length. These are a call and its ID.
 */
const REQUEST = `\x12${['j:{"type":"call","method":"getMonitorData","args":[{}]}', 's:opsbro']
  .map((field) => `\0\0\0${String.fromCharCode(field.length)}${field}`)
  .join('')}`;
const HEADER_BYTES = 5;

/** The response also holds each program's environment, which is dropped here. */
const response = z.object({
  args: z.tuple([
    z.array(
      z.object({
        name: z.string(),
        pid: z.number().nullish(),
        pm2_env: z.object({ status: z.string().max(30) }),
      }),
    ),
  ]),
});

/** Asks the daemon directly, because the `pm2` command would run a user's code as root. */
export async function askPm2(
  host: Host,
  pid: number,
  signal: AbortSignal,
): Promise<SupervisedProgram[]> {
  const pathOf = (bound: string): string | undefined =>
    bound.endsWith('/rpc.sock') ? bound : undefined;
  const isWhole = (bytes: Buffer): boolean =>
    bytes.length >= HEADER_BYTES && bytes.length >= HEADER_BYTES + bytes.readUInt32BE(1);
  return parseMonitorData(
    await withControlSocket(host, pid, pathOf, (path) =>
      exchange({ to: { path }, request: REQUEST, isWhole, signal }),
    ),
  );
}

/** @throws {Error} for an error or a truncated response */
export function parseMonitorData(bytes: Buffer): SupervisedProgram[] {
  const json = bytes.toString('utf8', HEADER_BYTES + 2, HEADER_BYTES + bytes.readUInt32BE(1));
  return response
    .parse(JSON.parse(json))
    .args[0].map(({ name: long, pid, pm2_env: { status } }) => {
      const name = long.slice(0, 100);
      if (status.startsWith('stop')) return { name };
      return pid && status !== 'errored'
        ? { name, pid }
        : { name, failure: `pm2 reports ${status}` };
    });
}
