// Lists the nodes that are not healthy, and exits with 1 if there are any. Scope: nodes:read.
import { createClient } from 'opsbro-client';

const { OPSBRO_URL: url = '', OPSBRO_TOKEN: token = '', OPSBRO_PIN: pin } = process.env;
const client = createClient({ url, token, pin });

const pageSize = 200;
for (let page = 0; ; page += 1) {
  const { rows } = await client.nodes.list.query({ page, pageSize });
  for (const { name, health } of rows) {
    if (['healthy', 'left', 'revoked'].includes(health.state)) continue;
    console.log(`${name}: ${health.state}${health.handling ? ` (${health.handling})` : ''}`);
    process.exitCode = 1;
  }
  if (rows.length < pageSize) break;
}
