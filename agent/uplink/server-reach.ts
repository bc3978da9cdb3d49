import type { Duplex } from 'node:stream';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { authenticateServer } from './authenticate-server';
import { asAppError } from './server-error';
import type { Connect } from './server-link';

export type ServerRoute = 'direct' | 'relay';

/** Whether this host can reach its server. */
export interface ServerReach {
  /** The route of the open session; `undefined` without one. */
  route(): ServerRoute | undefined;
  /**
   * Opens a new connection. `relay` also accepts the direct route.
   * @returns why that failed
   */
  probe(route: ServerRoute): Promise<string | undefined>;
}

export interface ProbeTarget {
  readonly url: string;
  readonly connect: Connect;
  readonly clock: Clock;
  /** Fingerprints of the trusted server keys. */
  readonly pins: () => readonly string[];
}

/**
 * Authenticates the server on a new connection, and closes it.
 * @param dial supplies a stream instead of a direct connection
 * @returns the error, if it failed
 */
export async function probeServer(
  { url, connect, clock, pins }: ProbeTarget,
  dial?: () => Duplex,
): Promise<AppError | undefined> {
  const link = connect(url, clock, dial);
  try {
    await authenticateServer(link, pins(), clock);
    return undefined;
  } catch (error) {
    return asAppError(error);
  } finally {
    link.close(new AppError('UNREACHABLE', 'Connection probe finished.'));
  }
}
