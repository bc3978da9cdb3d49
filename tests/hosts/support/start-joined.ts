import { dirname } from 'node:path';
import { expect } from 'vitest';
import { runHere } from '../../agent/cli/run-here';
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
  const data = dirname(file);
  const { code, stderr } = await runHere(
    ['agent', 'join', '--join-file', file, '--data', data],
    data,
  );
  expect(code, stderr).toBe(0);
  await host.start();
}
