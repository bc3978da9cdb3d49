import { expect, test } from 'vitest';
import { monitorDefinition } from '@/common/monitoring/monitor';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { listMonitorCertificates } from '@/server/monitors/monitor-certificates';
import { startTestServer } from '../../support/test-server';

test('a monitor has the earliest expiry that its nodes read, or the reason for none', async () => {
  await using server = await startTestServer();
  const monitors = {
    mail: { type: 'tls', target: 'mail.example:465' },
    shop: { type: 'http', target: 'https://shop.example/?key=secret' },
    quiet: { type: 'http', target: 'https://quiet.example', certificate_days: 0 },
    plain: { type: 'http', target: 'http://plain.example' },
  };
  const statuses = {
    mail: {
      state: 'ok',
      nodes: [{ certificateExpiresMs: 2e12 }, {}, { certificateExpiresMs: 19e11 }],
    },
    shop: { state: 'critical', output: 'connection refused', nodes: [{}] },
  };
  const list = async () =>
    Object.entries(monitors).map(([name, given]) => ({
      name,
      definition: monitorDefinition.parse(given),
    }));
  // The transaction keeps the monitor job from removing these undeployed monitors.
  const found = await server.database.transaction(async (sql) => {
    for (const [name, status] of Object.entries(statuses))
      await sql.query('INSERT INTO "Monitor" (name, token, status) VALUES ($1, $1, $2::jsonb)', [
        name,
        JSON.stringify(status),
      ]);
    const items = await listMonitorCertificates(sql, { list } as unknown as DeployedMonitors);
    await sql.query('DELETE FROM "Monitor"');
    return items;
  });
  expect(found).toMatchObject([
    { monitor: 'mail', expiresMs: 19e11 },
    { name: 'https://shop.example/', detail: 'Last probe: connection refused', isFailing: true },
    { expiresMs: null, detail: 'Unknown: the monitor’s certificate warning is off' },
  ]);
});
