import { openIdentity } from '@/agent/cluster/identity';
import { createSystemHost } from '@/agent/collectors/system-host';
import type { Clock } from '@/common/base/clock';
import type { JoinString } from '@/common/protocol/join-string';
import { writeServerFile } from '../server-file';
import { type Joined, joinServer } from './join-server';
import { machineFacts } from './machine-facts';

export interface JoinNodeOptions {
  readonly join: JoinString;
  readonly dataDirectory: string;
  readonly agentVersion: string;
  readonly clock: Clock;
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
  const { nodeId, admission, server, pins } = await joinServer({ ...options, identity, facts });
  writeServerFile(dataDirectory, { server, keys: [...pins] });
  return { nodeId, admission, server };
}
