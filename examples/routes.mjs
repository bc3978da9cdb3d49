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
const route = await client.routes.save.mutate({
  id: idOf(await client.routes.list.query(), 'All alerts to ops'),
  name: 'All alerts to ops',
  matcher: {},
  continue: true,
  steps: [{ afterMs: 0, channelIds: [channel.id] }],
});
// A new route is last, where an earlier catch-all route would hide it.
const others = (await client.routes.list.query()).filter(({ id }) => id !== route.id);
await client.routes.order.mutate({ ids: [route.id, ...others.map(({ id }) => id)] });
console.log('All alerts go to the channel ops.');
