import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { writeFileAtomic } from '@/common/node/atomic-file';
import type { ClusterTransport } from './wire';

const PING_MS_MAX = 2_000;

/** Where this identity last gossiped. A clone inherits the file, and finds its original there. */
export class FormerAddresses {
  readonly #path: string;
  readonly #log: Log;
  #addresses: readonly string[] = [];

  constructor(directory: string, log: Log) {
    this.#path = join(directory, 'addresses');
    this.#log = log;
    try {
      this.#addresses = readFileSync(this.#path, 'utf8').split('\n').filter(Boolean);
    } catch (error) {
      log.debug('no former gossip addresses', { reason: messageOf(error) });
    }
  }

  /** Those that this host no longer has. */
  otherThan(current: readonly string[]): readonly string[] {
    return this.#addresses.filter((address) => !current.includes(address));
  }

  save(current: readonly string[]): void {
    if (current.join() === this.#addresses.join()) return;
    try {
      writeFileAtomic(this.#path, `${current.join('\n')}\n`);
      this.#addresses = current;
    } catch (error) {
      this.#log.warn('failed to save the gossip addresses', { reason: messageOf(error) });
    }
  }
}

/** The address at which another agent responds under this ID, if any. No other member is contacted. */
export async function findOriginal(
  { transport, keys }: ClusterTransport,
  addresses: readonly string[],
): Promise<string | undefined> {
  const ping = (address: string): Promise<boolean> =>
    new Promise((resolve) =>
      transport.request(address, { kind: 'ping', target: keys.id }, PING_MS_MAX, (response) =>
        resolve(typeof response === 'object' && response.kind === 'pong'),
      ),
    );
  const responses = await Promise.all(addresses.map(ping));
  return addresses.find((_, index) => responses[index]);
}
