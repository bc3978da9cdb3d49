import { createClient } from 'opsbro/client';

const { OPSBRO_URL: url, OPSBRO_TOKEN: token, WEBHOOK_URL: address } = process.env;
const client = createClient({ url, token });

// Saving with an existing ID updates the entry, so the script can run again.
const idOf = (rows, name) => rows.find((row) => row.name === name)?.id;

const channel = await client.channels.save.mutate({
  id: idOf(await client.channels.list.query(), 'ops'),
  name: 'ops',
  kind: 'webhook',
  values: { address },
  terms: { severity: 'warning' },
});
await client.routes.save.mutate({
  id: idOf(await client.routes.list.query(), 'All alerts'),
  name: 'All alerts',
  matcher: {},
  steps: [{ afterMs: 0, channelIds: [channel.id] }],
});
console.log('All alerts go to the channel ops.');
