import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Identity, identityDirectory, openIdentity } from '@/agent/cluster/identity';

/** The files of the clone's source. The key is last, so that an interrupted change starts over. */
const FORMER = [
  'outbox',
  'desired-state.json',
  'identity/ticket',
  'identity/node-id',
  'identity/lineage.json',
  'identity/agent.key.next',
  'identity/agent.key.previous',
  'identity/agent.key',
];

export interface NewIdentity {
  readonly identity: Identity;
  /** Pending reports were discarded. */
  readonly hadOutbox: boolean;
}

/**
 * Gives this host a new node identity. The outbox goes with the old one, because its reports cannot
 * be distinguished from those of the clone's source.
 */
export function makeNewIdentity(dataDirectory: string): NewIdentity {
  identityDirectory(dataDirectory);
  const hadOutbox = existsSync(join(dataDirectory, 'outbox'));
  for (const path of FORMER) rmSync(join(dataDirectory, path), { recursive: true, force: true });
  return { identity: openIdentity(dataDirectory), hadOutbox };
}
