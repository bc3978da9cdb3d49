import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { nodeIdOf } from '@/common/node/node-id';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { findTestTemplate, quietLog } from '../support/test-database';
import { admin, startTestServer } from '../support/test-server';

/**
 * Runs a server that sends all alerts to a webhook until it is killed. The first start receives the
 * node keys; a restart with the same folder and port resumes the same server.
 */
const [folder = '', port = '', address = '', ...publicKeys] = process.argv.slice(2);
const directory = join(folder, 'db');
if (!existsSync(directory)) cpSync(await findTestTemplate(), directory, { recursive: true });
mkdirSync(join(folder, 'server'), { recursive: true });
const database = await openDatabase({ directory, clock: systemClock, log: quietLog });
const server = await startTestServer({
  database,
  directory: join(folder, 'server'),
  port: Number(port),
});
if (publicKeys.length > 0) {
  for (const [place, key] of publicKeys.entries()) {
    const publicKey = new Uint8Array(Buffer.from(key, 'base64'));
    const node = { id: nodeIdOf(publicKey), hostname: `web-${place + 1}`, publicKey };
    await server.services.nodes.enrol(node);
  }
  const channel = { name: 'ops', kind: 'webhook', values: { address } } as const;
  const { id } = await server
    .as(admin)
    .channels.save({ ...channel, terms: channelTerms.parse({}) });
  const steps = [{ afterMs: 0, channelIds: [id] }];
  const times = { gatherMs: 0, intervalMs: 10_000 };
  await server
    .as(admin)
    .routes.save(alertRoute.parse({ name: 'all', matcher: {}, steps, ...times }));
}
process.stdout.write(`${JSON.stringify({ port: server.port, key: server.fingerprint })}\n`);
