// Prints each alert that changes, until Ctrl+C. Scope: alerts:read.
import { createClient } from 'opsbro-client';

const { OPSBRO_URL: url = '', OPSBRO_TOKEN: token = '', OPSBRO_PIN: pin } = process.env;
const client = createClient({ url, token, pin });

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());

for await (const ids of client.alerts.watch.subscribe(undefined, { signal: stop.signal })) {
  for (const id of ids) {
    const { title, severity, closedMs } = await client.alerts.one.query({ id });
    console.log(`#${id} ${closedMs === null ? severity : 'closed'}: ${title}`);
  }
}
