import { expect } from 'vitest';
import type { GossipHost } from '../../lab/support/gossip-hosts';
import type { HostsServer } from './hosts-server';

/** Enrols a host's agent in a zone and starts it. */
export async function startJoined(
  host: GossipHost,
  server: HostsServer,
  zone: string,
): Promise<void> {
  const { joinString } = await server.issue({ zone });
  const file = host.write('join', joinString);
  const { code, output } = await host.run('agent', 'join', '--join-file', file);
  expect(code, output).toBe(0);
  await host.start();
}
