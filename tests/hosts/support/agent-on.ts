import { join } from 'node:path';
import { createLocalClient, type LocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import type { TestHost } from './host';

/** The agent of a host, through its socket. Polling with the command would keep a core busy. */
export function agentOn(host: TestHost, data = '/var/lib/opsbro'): LocalClient {
  return createLocalClient(socketPath(join(host.root, data)));
}
