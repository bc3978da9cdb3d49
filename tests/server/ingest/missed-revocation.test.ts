import { expect, test } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { FakeClock } from '../../support/fake-clock';
import { quietLog } from '../../support/test-database';
import { asAdmin, createTestPostgres, onPostgres } from '../../support/test-postgres';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { seriesOf, startTestAgent } from './test-agent';

const openAt = (url: string) =>
  openDatabase({ directory: '', url, clock: systemClock, log: quietLog });

/** Closes the connection that carries events from other servers. */
async function deafen({ database }: TestServer): Promise<void> {
  await asAdmin((one) =>
    one.query(
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
       WHERE starts_with(application_name, 'opsbro server ' || $1)`,
      [database.channel.id],
    ),
  );
}

test('no data is written for a revoked node, even if its connection missed the revocation', async () => {
  // Time is frozen, so only the report itself can detect the revocation.
  await using server = await startTestServer({ clock: new FakeClock(Date.now()) });
  await using agent = await startTestAgent(server, 'box');
  agent.sample(seriesOf('test.before'), 1);
  await agent.deliver();
  // Simulate a revocation by another server whose event is lost.
  await server.database.query(`UPDATE "Node" SET admission = 'revoked' WHERE id = $1`, [
    agent.nodeId,
  ]);
  agent.sample(seriesOf('test.after'), 2);
  await agent.close();
  await agent.until('the agent is refused', () => agent.uplink.status().state === 'refused');
  expect(agent.uplink.status().reason).toContain('This node was revoked');
  const rows = await server.as(viewer).metrics.rows({ nodeId: agent.nodeId });
  expect(rows.filter(({ lastValue }) => lastValue === 2)).toEqual([]);
});

test.skipIf(!onPostgres)(
  'a node revoked on one server is disconnected by another that missed the event',
  async () => {
    await using postgres = await createTestPostgres();
    const databases = [await openAt(postgres.url), await openAt(postgres.url)] as const;
    {
      await using here = await startTestServer({ database: databases[0] });
      await using there = await startTestServer({ database: databases[1], beside: here });
      await using agent = await startTestAgent(there, 'box');
      const { nodeId } = agent;
      await deafen(there);
      await here.as(admin).enrolment.revokeNode({ nodeId });
      await agent.until('the agent is refused', () => agent.uplink.status().state === 'refused');
      expect(agent.uplink.status().reason).toContain('This node was revoked');
    }
    for (const database of databases) await database.close();
  },
  60_000,
);
