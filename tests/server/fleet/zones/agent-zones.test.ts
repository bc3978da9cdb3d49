import { expect, test } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import type { ZoneConfig } from '@/common/protocol/zone-config';
import type { Database, SqlValue } from '@/server/db/database';
import { createAgentZones } from '@/server/fleet/zones/agent-zones';
import { ZoneKeys } from '@/server/fleet/zones/zone-keys';
import { ZoneProgress } from '@/server/fleet/zones/zone-progress';
import { openZoneSecret } from '@/server/fleet/zones/zone-secret';
import { createBus } from '@/server/platform/live/bus';
import { quietLog } from '../../../support/test-database';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { Machine } from '../../ingest/enrolment/machine';

/**
 * What a node receives if the server runs `meanwhile` just before reading the keys, and then ends
 * the session.
 */
async function toldTo(
  nodeId: string,
  server: TestServer,
  meanwhile: () => Promise<void>,
): Promise<readonly ZoneConfig[]> {
  const session = new AbortController();
  const database: Database = {
    ...server.database,
    async query<Row>(text: string, values?: readonly SqlValue[]) {
      if (text.includes('FROM "ZoneKey" ORDER BY') && !session.signal.aborted) {
        session.abort();
        await meanwhile();
      }
      return server.database.query<Row>(text, values);
    },
  };
  const keys = new ZoneKeys(openZoneSecret(server.directory));
  const tools = { database, bus: createBus(), clock: systemClock, log: quietLog, keys };
  const zones = createAgentZones({ ...tools, progress: new ZoneProgress(tools) });
  const told: ZoneConfig[] = [];
  const self = { mayRelay: false, addresses: [] };
  for await (const orders of zones.follow(nodeId, self, session.signal)) told.push(orders);
  expect(session.signal.aborted).toBe(true);
  return told;
}

test('a node revoked while its configuration is being built does not get the rotated key', async () => {
  await using server = await startTestServer();
  await using machine = new Machine();
  await server.as(admin).zones.switchGossip({ name: 'default', isOn: true });
  const { joinString } = await server.as(admin).enrolment.create({});
  const { nodeId } = await machine.join(joinString);
  const [before] = await toldTo(nodeId, server, async () => undefined);
  expect(before?.rings).toMatchObject([{ zone: 'default', keys: [{ state: 'use' }] }]);
  const told = await toldTo(nodeId, server, async () => {
    await server.as(admin).enrolment.revokeNode({ nodeId });
  });
  expect(told).toEqual([]);
});
