import { openIdentity } from '@/agent/cluster/identity';
import { createSystemHost } from '@/agent/collectors/system-host';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { JoinString } from '@/common/protocol/join-string';
import { writeServerFile } from '../server-file';
import type { Connect } from '../server-link';
import { type Joined, joinServer } from './join-server';
import { machineFacts } from './machine-facts';

const ATTEMPTS_MAX = 4;
const RETRY_STEP_MS = 500;

export interface JoinNodeOptions {
  readonly join: JoinString;
  readonly dataDirectory: string;
  readonly agentVersion: string;
  readonly clock: Clock;
  readonly connect?: Connect;
  /** Reports the failure and waits. The clock's timers would let the process exit. */
  readonly beforeRetry: (error: AppError, delayMs: number) => Promise<void>;
}

/**
 * Enrols a data directory's node and stores the server's address and keys. After an interruption it
 * can be repeated with the same join string, because the server already knows the key.
 * @throws {AppError} with the reason
 */
export async function joinNode(options: JoinNodeOptions): Promise<Omit<Joined, 'pins'>> {
  const { dataDirectory, clock } = options;
  const identity = openIdentity(dataDirectory);
  const facts = machineFacts(createSystemHost(clock));
  const { nodeId, admission, server, pins } = await withRetries(options, () =>
    joinServer({ ...options, identity, facts }),
  );
  writeServerFile(dataDirectory, { server, keys: [...pins] });
  return { nodeId, admission, server };
}

/** Retries while the server is busy or unreachable, as when many hosts enrol at once. */
async function withRetries(
  { beforeRetry }: JoinNodeOptions,
  join: () => Promise<Joined>,
): Promise<Joined> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await join();
    } catch (error) {
      const isTransient = AppError.is(error) && ['BUSY', 'UNREACHABLE'].includes(error.code);
      if (!isTransient || attempt === ATTEMPTS_MAX) throw error;
      await beforeRetry(error, error.retryAfterMs ?? attempt * RETRY_STEP_MS);
    }
  }
}
